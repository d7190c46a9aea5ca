package io.ternmq.remoting.pull;

import io.ternmq.broker.catalog.Topic;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.member.Membership;
import io.ternmq.broker.member.Subscription;
import io.ternmq.broker.receive.Receiving;
import io.ternmq.protocol.remoting.PullRequest;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.remoting.connection.Exchange;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the subscription of a pull from the request, the group's heartbeats or a query to the client. Confined to
 * one event loop.
 */
final class PullSubscriptions {
    private final Membership membership;
    private final Receiving receiving;
    private final RecentSubscriptions recent = new RecentSubscriptions();
    private final SubscriptionQuestions questions;

    PullSubscriptions(Membership membership, Receiving receiving) {
        this.membership = membership;
        this.receiving = receiving;
        this.questions = new SubscriptionQuestions(membership);
    }

    /**
     * Passes the request's or the group's subscription to {@code next}, possibly asynchronously. Sends an error
     * response if there is no valid one.
     */
    void find(Exchange exchange, PullRequest pull, Consumer<Subscription> next) {
        if (pull.carriesSubscription()) {
            Subscription own = recent.get(pull.topic(), orEmpty(pull.expressionType()), orEmpty(pull.subscription()));
            handOn(exchange, pull, own, ResponseCode.SUBSCRIPTION_PARSE_FAILED, next);
            return;
        }
        Subscription subscription = ofGroup(pull);
        if (subscription != null && subscription.version() < pull.subVersion()) {
            aheadOfHeartbeat(exchange, pull, next);
        } else {
            handOnOfGroup(exchange, pull, subscription, next);
        }
    }

    /**
     * Handles a pull whose subscription version is newer than the last heartbeat's, after a subscription change or a
     * rebalance. The heartbeat may take 30 seconds to arrive, because clients skip one while another is in flight.
     * Clients filter by tag again locally, so tag consumers get all messages; other consumers are queried for their
     * subscription.
     */
    private void aheadOfHeartbeat(Exchange exchange, PullRequest pull, Consumer<Subscription> next) {
        String type = orEmpty(pull.expressionType());
        if (type.isEmpty() || type.equals(Subscription.TYPE_TAG)) {
            next.accept(recent.get(pull.topic(), Subscription.TYPE_TAG, Subscription.EVERYTHING));
        } else {
            questions.ask(exchange.connection(), pull.consumerGroup(), () -> afterQuestion(exchange, pull, next));
        }
    }

    private void afterQuestion(Exchange exchange, PullRequest pull, Consumer<Subscription> next) {
        Subscription subscription = ofGroup(pull);
        if (subscription != null && subscription.version() < pull.subVersion()) {
            refuse(
                    exchange,
                    pull,
                    ResponseCode.SUBSCRIPTION_NOT_LATEST,
                    "the subscription is older than the consumer's");
        } else {
            handOnOfGroup(exchange, pull, subscription, next);
        }
    }

    private void handOnOfGroup(
            Exchange exchange, PullRequest pull, @Nullable Subscription subscription, Consumer<Subscription> next) {
        if (subscription == null) {
            refuse(
                    exchange,
                    pull,
                    ResponseCode.SUBSCRIPTION_NOT_EXIST,
                    "the group '" + pull.consumerGroup() + "' does not subscribe to '" + pull.topic() + "'");
        } else {
            handOn(exchange, pull, subscription, ResponseCode.FILTER_DATA_NOT_EXIST, next);
        }
    }

    private void handOn(
            Exchange exchange,
            PullRequest pull,
            Subscription subscription,
            int codeIfNot,
            Consumer<Subscription> next) {
        String problem = subscription.problem();
        if (problem == null) {
            next.accept(subscription);
        } else {
            refuse(exchange, pull, codeIfNot, problem);
        }
    }

    /** Rejects the pull. A missing or disabled group or topic takes precedence over the given reason. */
    private void refuse(Exchange exchange, PullRequest pull, int code, String reason) {
        try {
            Topic unused = receiving.check(exchange.connection(), pull.consumerGroup(), pull.topic(), pull.queueId());
            exchange.answer(code, reason);
        } catch (RefusedException why) {
            exchange.refuse(why);
        }
    }

    private @Nullable Subscription ofGroup(PullRequest pull) {
        return membership.subscription(pull.consumerGroup(), pull.topic());
    }

    private static String orEmpty(@Nullable String text) {
        return text == null ? "" : text;
    }
}
