package io.ternmq.checker.rule;

import static io.ternmq.checker.history.Time.SECOND_MICROS;

import io.ternmq.checker.history.History;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Type;

/** When a client may have repeated a request, without telling the application. */
final class Retries {
    private static final long SLOW_MICROS = SECOND_MICROS / 2;

    /** An outbox stores that it has relayed a message within this time. */
    private static final long RELAY_MICROS = 5 * SECOND_MICROS;

    private Retries() {}

    /** Returns whether an attempt may have timed out. */
    static boolean isSlow(Operation request) {
        return request.endMicros() - request.startMicros() > SLOW_MICROS;
    }

    /** Returns whether a fault may have failed an attempt in the shard. */
    static boolean mayFollowFault(History history, Operation request, int shard) {
        var impact = new Impact(history, shard, request.startMicros(), request.endMicros());
        return impact.isImpaired(request.machine())
                || impact.hasClosedConnections()
                || mayLeaveAttempt(history, request);
    }

    /** Returns whether a fault may have held up an attempt that the client then gave up. It can still take effect. */
    static boolean mayLeaveAttempt(History history, Operation request) {
        return isSlow(request)
                && new Impact(history, Operation.ANY_SHARD, request.startMicros(), request.endMicros())
                        .isAnyRouteImpaired(request.machine());
    }

    /** Returns whether a fault hit the server, an application or the database while an outbox may have had the send. */
    static boolean mayBeRelayedAgain(History history, Operation send) {
        long relayedMicros = send.endMicros() + send.value() + RELAY_MICROS;
        return send.type() == Type.JOINED_SEND
                && !Impact.isInDatabase(history)
                && (new Impact(history, Operation.ANY_SHARD, send.startMicros(), relayedMicros)
                                .isImpaired("app1", "app2")
                        || history.stream(Type.LOST_COMMITS)
                                .anyMatch(loss -> loss.overlaps(send.startMicros(), relayedMicros)));
    }

    static boolean isIdempotent(History history, Operation send) {
        return history.stream(Type.IDEMPOTENT_PRODUCER)
                .anyMatch(producer -> producer.actor().equals(send.actor()));
    }
}
