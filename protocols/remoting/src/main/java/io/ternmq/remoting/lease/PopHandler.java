package io.ternmq.remoting.lease;

import io.ternmq.broker.member.TopicSubscription;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.connection.RemotingHandler;
import io.ternmq.remoting.context.RemotingContext;
import io.ternmq.remoting.pull.SubscriptionCache;
import io.ternmq.shard.catalog.Topic;

/** Handles POP requests, which deliver messages under a lease. */
public final class PopHandler implements RemotingHandler {
    private final RemotingContext context;
    private final SubscriptionCache subscriptions = new SubscriptionCache();

    public PopHandler(RemotingContext context) {
        this.context = context;
    }

    @Override
    public void handle(Exchange exchange, RemotingFrame request) {
        String laneProblem = LaneFields.validate(request);
        if (laneProblem != null) {
            exchange.respond(ResponseCode.MESSAGE_ILLEGAL, laneProblem);
            return;
        }
        PopRequest pop = PopRequest.read(request, exchange.connection());
        String problem =
                LeaseLimits.validate(pop.invisibleMs(), LeaseLimits.INVISIBLE_MS_MIN, LeaseLimits.INVISIBLE_MS_MAX);
        if (problem != null) {
            exchange.respond(ResponseCode.MESSAGE_ILLEGAL, problem);
            return;
        }
        TopicSubscription topicSubscription = subscriptions.get(pop.topic(), pop.expressionType(), pop.expression());
        String filterProblem = topicSubscription.problem();
        if (filterProblem == null) {
            context.receiving()
                    .receive(
                            exchange.connection(),
                            pop.toBrokerRequest(
                                    topicSubscription, !context.assignments().readsRetries(pop.group())),
                            new PopResponseBuilder(
                                    exchange, pop, context.identity().brokerName()));
        } else {
            Topic unused = context.receiving().check(exchange.connection(), pop.group(), pop.topic(), pop.queueId());
            exchange.respond(ResponseCode.SUBSCRIPTION_PARSE_FAILED, filterProblem);
        }
    }
}
