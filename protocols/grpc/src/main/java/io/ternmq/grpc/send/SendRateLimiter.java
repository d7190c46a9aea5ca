package io.ternmq.grpc.send;

import apache.rocketmq.v2.Code;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.grpc.call.CallRejectedException;
import io.ternmq.grpc.call.GrpcCall;
import org.agrona.concurrent.EpochClock;

/**
 * Enforces the send rate of a connection by delaying responses. If a client keeps sending without waiting for the
 * responses, its sends are rejected. Called on the call's event loop.
 */
final class SendRateLimiter {
    /** Sends are rejected once the rate limit would delay their responses by more than this. */
    static final long AHEAD_MS_MAX = 1_000;

    private final EpochClock clock;

    SendRateLimiter(EpochClock clock) {
        this.clock = clock;
    }

    /** @throws CallRejectedException if the connection exceeds its send rate by too much */
    void check(GrpcCall<?> grpcCall) {

        if (waitMs(grpcCall) > AHEAD_MS_MAX) {
            grpcCall.hit(LimitKind.CONNECTION_SEND_RATE);
            throw new CallRejectedException(
                    Code.TOO_MANY_REQUESTS, "the send rate limit of this connection is exceeded");
        }
    }

    /** Responds as soon as the connection and its user are within their rates again. */
    <R> void respond(GrpcCall<R> grpcCall, R response) {

        long waitMs = Math.max(waitMs(grpcCall), userWaitMs(grpcCall));
        if (waitMs > 0) {
            grpcCall.later(waitMs, () -> grpcCall.respond(response));
        } else {
            grpcCall.respond(response);
        }
    }

    /** A response after the call's deadline would make the client send the stored messages again. */
    private static long userWaitMs(GrpcCall<?> grpcCall) {
        return Math.min(grpcCall.connection().quotas().sendWaitMs(grpcCall.principal()), grpcCall.remainingMs() / 2);
    }

    private long waitMs(GrpcCall<?> grpcCall) {
        return grpcCall.throttles().limitsSends() ? grpcCall.throttles().sendWaitMs(clock.time()) : 0;
    }
}
