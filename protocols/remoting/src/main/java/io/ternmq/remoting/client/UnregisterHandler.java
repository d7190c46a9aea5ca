package io.ternmq.remoting.client;

import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.connection.RemotingHandler;
import io.ternmq.remoting.context.RemotingContext;
import io.ternmq.remoting.lease.LaneFields;
import io.ternmq.shard.lease.LaneMember;

/** Removes a client from its groups or, if the request names a lane, from that lane of a group and topic. */
public final class UnregisterHandler implements RemotingHandler {
    private final RemotingContext context;

    public UnregisterHandler(RemotingContext context) {
        this.context = context;
    }

    @Override
    public void handle(Exchange exchange, RemotingFrame request) {
        String laneProblem = LaneFields.validate(request);
        if (laneProblem != null) {
            exchange.respond(ResponseCode.MESSAGE_ILLEGAL, laneProblem);
            return;
        }
        String producerGroup = request.get("producerGroup");
        if (producerGroup != null) {
            context.membership().leaveProducers(exchange.connection(), producerGroup);
        }
        String consumerGroup = request.get("consumerGroup");
        LaneMember lane = LaneFields.member(request, exchange.connection());
        if (consumerGroup != null && !lane.isBase()) {
            context.receiving().leave(exchange.connection(), consumerGroup, request.getRequired("topic"), lane);
        } else if (consumerGroup != null) {
            context.receiving().leave(exchange.connection(), consumerGroup);
        }
        exchange.succeed();
    }
}
