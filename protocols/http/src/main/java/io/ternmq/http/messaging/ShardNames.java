package io.ternmq.http.messaging;

import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.Problem;
import io.ternmq.node.SiteGate;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/** Handles the shard names in messaging requests and responses. A server with a single shard omits the shard name. */
final class ShardNames {

    private final HttpMessaging messaging;

    ShardNames(HttpMessaging messaging) {
        this.messaging = messaging;
    }

    private boolean areSeveral() {
        return messaging.shardCount() > 1;
    }

    /** Returns the number of the shard that the request names, if it names one. */
    OptionalInt selected(HttpCall call) {
        String broker = call.get(HttpCall.BROKER, "");
        return broker.isEmpty() ? OptionalInt.empty() : OptionalInt.of(messaging.shardNumber(broker));
    }

    @Nullable
    String shown(String broker) {
        return areSeveral() ? broker : null;
    }

    @Nullable
    Integer partitionNumber(String topic, String broker, int queueId) {
        return messaging.partitionNumber(topic, broker, queueId);
    }

    Problem problem(RejectedException rejection) {
        if (rejection.detail().equals(SiteGate.REASON)) { // the shard's, for a long poll or a send that was in flight
            return FencedOperations.PROBLEM;
        }
        return areSeveral() && rejection.errorCode() == ErrorCode.STOPPED
                ? Problem.of(503, "shard-silent", "Part of the cluster is unreachable", rejection.detail())
                : Problem.of(rejection);
    }

    Problem unknownSend(String detail) {
        return Problem.of(
                areSeveral() ? 503 : 500, "unknown-outcome", "The message may or may not have been stored", detail);
    }
}
