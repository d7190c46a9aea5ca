package io.ternmq.embedded;

import io.ternmq.BusyException;
import io.ternmq.ClosedException;
import io.ternmq.InvalidRequestException;
import io.ternmq.OutcomeUnknownException;
import io.ternmq.TernMQException;
import io.ternmq.UnavailableException;
import io.ternmq.engine.ListTooLargeException;
import io.ternmq.engine.StaleRouteException;
import io.ternmq.protocol.request.ErrorCode;

/** Maps the shard's error codes to API exceptions. */
final class ApiExceptions {

    private ApiExceptions() {}

    static TernMQException of(ErrorCode errorCode, String detail) {
        return switch (errorCode) {
            case UNKNOWN_TOPIC,
                    UNKNOWN_MESSAGE,
                    UNKNOWN_NAME,
                    UNKNOWN_GROUP,
                    DECIDED_OTHERWISE,
                    ILLEGAL,
                    KEY_MISSING,
                    OUT_OF_SEQUENCE,
                    STALE_EPOCH,
                    UNKNOWN_PRODUCER,
                    NO_TRANSACTION,
                    BAD_MESSAGE,
                    NOT_RECALLABLE,
                    WRONG_KIND,
                    UNAUTHENTICATED -> new InvalidRequestException(detail);
            case UNKNOWN_TRANSACTION, OUTCOME_UNKNOWN ->
                // the broker no longer knows a transaction that has already ended, so its outcome is unknown
                new OutcomeUnknownException(detail);
            case TOO_LARGE ->
                ListTooLargeException.isMeantBy(detail)
                        ? new ListTooLargeException(detail)
                        : new InvalidRequestException(detail);
            case NOT_PERMITTED -> new InvalidRequestException(detail);
            case BUSY -> new BusyException(detail);
            case STALE_ROUTE -> new StaleRouteException(detail);
            case DISK_FULL, READ_ONLY, OVER_QUOTA, FAILED -> new UnavailableException(detail);
            case STOPPED -> new ClosedException(detail);
        };
    }
}
