package io.ternmq.remoting.client;

import io.ternmq.node.messaging.GroupMembers;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.connection.RemotingHandler;
import io.ternmq.remoting.lease.LaneFields;

/**
 * Removes a client from its groups. If the request names a canary lane, removes the consumer only from that lane of
 * the given group and topic.
 */
public final class UnregisterHandler implements RemotingHandler {
    private final GroupMembers members;

    public UnregisterHandler(GroupMembers members) {
        this.members = members;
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
            members.leaveProducers(exchange.connection().member(), producerGroup);
        }
        String consumerGroup = request.get("consumerGroup");
        String lane = LaneFields.lane(request);
        if (consumerGroup != null && !lane.isEmpty()) {
            exchange.session()
                    .leaveLane(
                            consumerGroup,
                            request.getRequired("topic"),
                            lane,
                            exchange.connection().remoteAddress());
        } else if (consumerGroup != null) {
            exchange.session().leave(consumerGroup);
        }
        exchange.succeed();
    }
}
