package io.ternmq.web.database;

import io.ternmq.BusyException;
import io.ternmq.InvalidRequestException;
import io.ternmq.OutcomeUnknownException;
import io.ternmq.TernMQException;
import io.ternmq.UnsupportedException;
import io.ternmq.admin.AdminException;
import io.ternmq.jdbc.retention.TopicBlockedException;
import io.ternmq.node.Caller;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.runtime.message.Awaiting;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Converts the failures of the database engine. */
final class EngineFailures {

    private static final Logger LOG = LoggerFactory.getLogger(EngineFailures.class);

    private EngineFailures() {}

    static RejectedException of(Throwable failure) {
        Throwable cause = Awaiting.cause(failure);
        return cause instanceof RejectedException rejection
                ? rejection
                : new RejectedException(code(cause), String.valueOf(cause.getMessage()));
    }

    private static ErrorCode code(Throwable cause) {
        if (cause instanceof TopicBlockedException) {
            return ErrorCode.OVER_QUOTA;
        } else if (cause instanceof AdminException rejection) {
            return switch (rejection.kind()) {
                case INVALID -> ErrorCode.ILLEGAL;
                case FORBIDDEN -> ErrorCode.NOT_PERMITTED;
                case NOT_FOUND -> ErrorCode.UNKNOWN_NAME;
                case BUSY -> ErrorCode.BUSY;
                case READ_ONLY -> ErrorCode.READ_ONLY;
                case UNAVAILABLE -> ErrorCode.STOPPED;
            };
        } else if (cause instanceof InvalidRequestException
                || cause instanceof UnsupportedException
                || cause instanceof IllegalArgumentException) {
            return ErrorCode.ILLEGAL;
        } else if (cause instanceof BusyException) {
            return ErrorCode.BUSY;
        } else if (cause instanceof OutcomeUnknownException) {
            return ErrorCode.OUTCOME_UNKNOWN;
        } else if (cause instanceof TernMQException) {
            return ErrorCode.STOPPED;
        }
        LOG.error("A request to the database failed", cause);
        return ErrorCode.FAILED;
    }

    /** Runs blocking work, and throws only {@link RejectedException}. */
    static <T> T call(Supplier<T> work) {
        try {
            return work.get();
        } catch (TernMQException | CompletionException failure) {
            throw of(failure);
        }
    }

    static <T> void respond(CompletableFuture<T> outcome, Caller caller, Callback<T> callback) {
        var _ = outcome.whenComplete((result, failure) -> caller.callerLoop().execute(() -> {
            RejectedException rejection = failure == null ? null : of(failure);
            if (rejection == null) {
                callback.onSuccess(result);
            } else if (rejection.errorCode() == ErrorCode.OUTCOME_UNKNOWN) {
                callback.onUnknown(rejection.detail());
            } else {
                callback.onRejected(rejection);
            }
        }));
    }
}
