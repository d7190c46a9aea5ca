package io.ternmq.remoting.connection;

import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.protocol.request.ErrorCode;

/** Maps the broker's error codes to RocketMQ response codes. */
public final class RemotingErrorCodes {
    private RemotingErrorCodes() {}

    /** Returns one of {@link ResponseCode}. */
    public static int code(ErrorCode errorCode) {
        return switch (errorCode) {
            case UNKNOWN_TOPIC -> ResponseCode.TOPIC_NOT_EXIST;
            case UNKNOWN_GROUP -> ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST;
            case UNKNOWN_MESSAGE, UNKNOWN_NAME -> ResponseCode.QUERY_NOT_FOUND;
            case NOT_RECALLABLE -> ResponseCode.ILLEGAL_OPERATION;
            case DECIDED_OTHERWISE, UNKNOWN_TRANSACTION, OUTCOME_UNKNOWN, FAILED -> ResponseCode.SYSTEM_ERROR;
            case ILLEGAL -> ResponseCode.INVALID_PARAMETER;
            case KEY_MISSING,
                    OUT_OF_SEQUENCE,
                    STALE_EPOCH,
                    UNKNOWN_PRODUCER,
                    NO_TRANSACTION,
                    TOO_LARGE,
                    BAD_MESSAGE,
                    WRONG_KIND -> ResponseCode.MESSAGE_ILLEGAL;
            case NOT_PERMITTED, UNAUTHENTICATED -> ResponseCode.NO_PERMISSION;
            case BUSY -> ResponseCode.SYSTEM_BUSY;
            case STALE_ROUTE -> ResponseCode.STALE_ROUTE;
            case DISK_FULL, READ_ONLY, OVER_QUOTA, STOPPED -> ResponseCode.SERVICE_NOT_AVAILABLE;
        };
    }
}
