package io.ternmq.remoting.lease;

import io.ternmq.broker.catalog.Topic;
import io.ternmq.broker.member.Subscription;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.remoting.access.BrokerAccess;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.connection.RequestHandler;
import io.ternmq.remoting.pull.RecentSubscriptions;

/** Handles POP requests, which deliver messages under a lease. */
public final class PopHandler implements RequestHandler {
    private final BrokerAccess access;
    private final RecentSubscriptions subscriptions = new RecentSubscriptions();

    public PopHandler(BrokerAccess access) {
        this.access = access;
    }

    @Override
    public void handle(Exchange exchange, RemotingFrame request) {
        String laneProblem = LaneFields.problem(request);
        if (laneProblem != null) {
            exchange.answer(ResponseCode.MESSAGE_ILLEGAL, laneProblem);
            return;
        }
        PopRequest pop = PopRequest.read(request, exchange.connection());
        String problem =
                LeaseLimits.problem(pop.invisibleMs(), LeaseLimits.INVISIBLE_MS_MIN, LeaseLimits.INVISIBLE_MS_MAX);
        if (problem != null) {
            exchange.answer(ResponseCode.MESSAGE_ILLEGAL, problem);
            return;
        }
        Subscription subscription = subscriptions.get(pop.topic(), pop.expressionType(), pop.expression());
        String filterProblem = subscription.problem();
        if (filterProblem == null) {
            access.receiving()
                    .take(
                            exchange.connection(),
                            pop.wanted(subscription, !access.assignments().readsRetries(pop.group())),
                            new PopAnswer(exchange, pop, access.identity().brokerName()));
        } else {
            Topic unused = access.receiving().check(exchange.connection(), pop.group(), pop.topic(), pop.queueId());
            exchange.answer(ResponseCode.SUBSCRIPTION_PARSE_FAILED, filterProblem);
        }
    }
}
