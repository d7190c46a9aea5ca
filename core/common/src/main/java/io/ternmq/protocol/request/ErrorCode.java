package io.ternmq.protocol.request;

/**
 * Why a request was rejected. Each protocol maps every code in one exhaustive table, so a new code does not compile
 * until all protocols handle it. A protocol without a matching code maps by {@link Kind}.
 */
public enum ErrorCode {
    UNKNOWN_TOPIC(Kind.NOT_FOUND),
    UNKNOWN_GROUP(Kind.NOT_FOUND),
    /** No message with that id exists. */
    UNKNOWN_MESSAGE(Kind.NOT_FOUND),
    /** No pending transaction has that id and group: it already ended or never existed. */
    UNKNOWN_TRANSACTION(Kind.NOT_FOUND),
    /** Another named resource, such as a schedule, does not exist. */
    UNKNOWN_NAME(Kind.NOT_FOUND),
    /** The transaction already ended with a different outcome, given in the detail. */
    DECIDED_OTHERWISE(Kind.INVALID),
    /** The request is invalid for any caller. */
    ILLEGAL(Kind.INVALID),
    /** The message is malformed or inconsistent. */
    BAD_MESSAGE(Kind.INVALID),
    /** The topic does not accept this message type, or the type cannot be sent this way. */
    WRONG_KIND(Kind.INVALID),
    /** A timed message cannot be recalled: it was already delivered, or the handle is not from this broker. */
    NOT_RECALLABLE(Kind.INVALID),
    /** The topic is compacted, and a message has no key. */
    KEY_MISSING(Kind.INVALID),
    /** An idempotent producer's batch neither follows its last one nor repeats a recent one. */
    OUT_OF_SEQUENCE(Kind.INVALID),
    /** An idempotent producer has already sent a batch with a higher epoch. */
    STALE_EPOCH(Kind.INVALID),
    /** The partition has no state of an idempotent producer, and the batch is not the first of an epoch. */
    UNKNOWN_PRODUCER(Kind.INVALID),
    /** A transactional batch belongs to no transaction that is open in the shard. */
    NO_TRANSACTION(Kind.INVALID),
    /** The request exceeds the log's limits for one command, or its response would be too large. */
    TOO_LARGE(Kind.INVALID),
    /** The caller lacks permission, or the operation is disabled on the topic or group. */
    NOT_PERMITTED(Kind.FORBIDDEN),
    /** The caller's credentials are missing or invalid. */
    UNAUTHENTICATED(Kind.FORBIDDEN),
    /** A limit was reached; the request may succeed if retried shortly. */
    BUSY(Kind.BUSY),
    /** The topic's partition count is changing, or has changed since the sender chose the partition. */
    STALE_ROUTE(Kind.BUSY),
    /** The disk is full. Reads still work, and writes resume once space is available. */
    DISK_FULL(Kind.READ_ONLY),
    /**
     * The shard is read-only because corruption was found at startup. State changes may have been lost. An operator
     * must accept the corruption before writes resume.
     */
    READ_ONLY(Kind.READ_ONLY),
    /**
     * The caller's partitions or stored messages have reached its quota, or the topic's backlog its share of a low disk.
     * Consuming and deleting still work.
     */
    OVER_QUOTA(Kind.READ_ONLY),
    /** Not a rejection: the log failed during the request, which may or may not have taken effect. */
    OUTCOME_UNKNOWN(Kind.UNAVAILABLE),
    /** An internal error, which is logged for operators. */
    FAILED(Kind.UNAVAILABLE),
    /** The shard was closed, or stopped because it could not write. */
    STOPPED(Kind.UNAVAILABLE);

    private final Kind kind;

    ErrorCode(Kind kind) {
        this.kind = kind;
    }

    public Kind kind() {
        return kind;
    }

    /** The category of an error, which tells the caller what to do. */
    public enum Kind {
        /** The request is invalid; retrying will not help. */
        INVALID,
        /** More privileges or a configuration change are required. */
        FORBIDDEN,
        NOT_FOUND,
        /** Retry shortly. */
        BUSY,
        /** Reads work; writes need operator intervention. */
        READ_ONLY,
        /** Retry later or on another server. */
        UNAVAILABLE
    }
}
