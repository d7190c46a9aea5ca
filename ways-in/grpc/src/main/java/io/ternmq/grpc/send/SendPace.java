package io.ternmq.grpc.send;

import apache.rocketmq.v2.Code;
import io.ternmq.broker.traffic.Throttle;
import io.ternmq.grpc.call.Call;
import io.ternmq.grpc.call.CallRefused;
import org.agrona.concurrent.EpochClock;

/**
 * Enforces the send rate of a connection by delaying responses, and rejects sends from clients that do not wait for
 * them. Called on the call's event loop.
 */
final class SendPace {
    /** How far a connection may run ahead of its rate before sends are rejected. */
    static final long AHEAD_MS_MAX = 1_000;

    private final EpochClock clock;

    SendPace(EpochClock clock) {
        this.clock = clock;
    }

    /**
     * Checks the rate.
     *
     * @throws CallRefused if the connection is too far ahead
     */
    void check(Call<?> call) {
        Throttle sending = call.connection().throttles().sending();
        if (sending != Throttle.OPEN && sending.waitMs(clock.time()) > AHEAD_MS_MAX) {
            throw new CallRefused(Code.TOO_MANY_REQUESTS, "the send rate limit of this connection is exceeded");
        }
    }

    /** Responds as soon as the connection is within its rate again. */
    <R> void answer(Call<R> call, R response) {
        Throttle sending = call.connection().throttles().sending();
        long waitMs = sending == Throttle.OPEN ? 0 : sending.waitMs(clock.time());
        if (waitMs > 0) {
            call.loop().later(waitMs, () -> call.answer(response));
        } else {
            call.answer(response);
        }
    }
}
