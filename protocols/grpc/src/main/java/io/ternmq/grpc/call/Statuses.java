package io.ternmq.grpc.call;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Status;
import io.ternmq.protocol.request.ErrorCode;

/** Builds response statuses that match those of RocketMQ's proxy. */
public final class Statuses {
    public static final Status OK = of(Code.OK, Code.OK.name());

    /** The message for an overloaded server. Clients retry after a backoff. */
    public static final String BUSY = "the server is busy, try again later";

    private Statuses() {}

    public static Status of(Code code, String message) {
        return Status.newBuilder().setCode(code).setMessage(message).build();
    }

    public static Code code(ErrorCode errorCode) {
        return switch (errorCode) {
            case UNKNOWN_TOPIC -> Code.TOPIC_NOT_FOUND;
            case UNKNOWN_GROUP -> Code.CONSUMER_GROUP_NOT_FOUND;
            case UNKNOWN_MESSAGE -> Code.MESSAGE_NOT_FOUND;
            case UNKNOWN_NAME -> Code.NOT_FOUND;
            case UNKNOWN_TRANSACTION, DECIDED_OTHERWISE -> Code.INVALID_TRANSACTION_ID;
            case ILLEGAL, NOT_RECALLABLE -> Code.BAD_REQUEST;
            case TOO_LARGE -> Code.PAYLOAD_TOO_LARGE;
            case OUT_OF_SEQUENCE, STALE_EPOCH, UNKNOWN_PRODUCER, NO_TRANSACTION -> Code.BAD_REQUEST;
            case KEY_MISSING -> Code.ILLEGAL_MESSAGE_KEY;
            case BAD_MESSAGE -> Code.MESSAGE_CORRUPTED;
            case WRONG_KIND -> Code.MESSAGE_PROPERTY_CONFLICT_WITH_TYPE;
            case UNAUTHENTICATED -> Code.UNAUTHORIZED;
            case NOT_PERMITTED, OVER_QUOTA -> Code.FORBIDDEN;
            case BUSY, STALE_ROUTE -> Code.TOO_MANY_REQUESTS;
            case DISK_FULL, READ_ONLY, OUTCOME_UNKNOWN, FAILED, STOPPED -> Code.INTERNAL_SERVER_ERROR;
        };
    }
}
