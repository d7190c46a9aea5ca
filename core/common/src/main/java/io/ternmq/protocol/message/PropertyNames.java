package io.ternmq.protocol.message;

import io.ternmq.admin.MessageKeys;

/** The system property names shared by RocketMQ clients and brokers. */
public final class PropertyNames {
    public static final String KEYS = MessageKeys.PROPERTY;
    public static final String TAGS = "TAGS";
    public static final String UNIQUE_KEY = "UNIQ_KEY";
    public static final String WAIT_STORED = "WAIT";
    public static final String DELAY_LEVEL = "DELAY";
    public static final String RETRY_TOPIC = "RETRY_TOPIC";
    public static final String REAL_TOPIC = "REAL_TOPIC";
    public static final String REAL_QUEUE_ID = "REAL_QID";
    public static final String TRANSACTION_PREPARED = "TRAN_MSG";
    public static final String TRANSACTION_ID = "__transactionId__";
    public static final String TRANSACTION_CHECK_TIMES = "TRANSACTION_CHECK_TIMES";
    public static final String CHECK_IMMUNITY_SECONDS = "CHECK_IMMUNITY_TIME_IN_SECONDS";
    public static final String PRODUCER_GROUP = "PGROUP";
    public static final String ORIGIN_MESSAGE_ID = "ORIGIN_MESSAGE_ID";
    public static final String DEAD_LETTER_ORIGIN_TOPIC = "DLQ_ORIGIN_TOPIC";
    public static final String DEAD_LETTER_ORIGIN_MESSAGE_ID = "DLQ_ORIGIN_MESSAGE_ID";
    public static final String RECONSUME_TIME = "RECONSUME_TIME";
    public static final String MAX_RECONSUME_TIMES = "MAX_RECONSUME_TIMES";
    public static final String MSG_REGION = "MSG_REGION";
    /** The default region of RocketMQ's brokers and producers. */
    public static final String DEFAULT_REGION = "DefaultRegion";

    public static final String TRACE_ON = "TRACE_ON";
    public static final String CLUSTER = "CLUSTER";
    public static final String INNER_NUM = "INNER_NUM";
    public static final String SHARDING_KEY = MessageKeys.ORDERING_KEY_PROPERTY;
    public static final String TIMER_DELIVER_MS = "TIMER_DELIVER_MS";
    public static final String TIMER_DELAY_SECONDS = "TIMER_DELAY_SEC";
    public static final String TIMER_DELAY_MS = "TIMER_DELAY_MS";
    public static final String TIMER_OUT_MS = "TIMER_OUT_MS";
    public static final String TIMER_CANCELLED_KEY = "TIMER_DEL_UNIQKEY";
    public static final String FIRST_POP_TIME = "1ST_POP_TIME";
    public static final String REPLY_TO_CLIENT = "REPLY_TO_CLIENT";
    public static final String MESSAGE_TYPE = "MSG_TYPE";
    public static final String PUSH_REPLY_TIME = "PUSH_REPLY_TIME";
    public static final String POP_CHECK = "POP_CK";

    /** Client id of the producer that sent a half message. Transaction checks go to that producer first. */
    public static final String PREPARED_BY = "__PREPARED_BY";

    /**
     * The message's canary lane, which routes it to the consumers of that lane. TernMQ-specific; RocketMQ clients
     * treat it as an ordinary property.
     */
    public static final String LANE = "__LANE";

    public static final String PRIORITY = "_SYS_MSG_PRIORITY_";

    /** When the message {@linkplain MessageExpiry expires}, in epoch milliseconds. TernMQ-specific. */
    public static final String EXPIRES_AT_MS = "__TERN_EXPIRES";

    /** Leads from a delayed message to its entry in the index of keyed jobs. Setting it does not create an entry. */
    public static final String JOB_KEY = "__TERN_JOB";

    /** Names the quota that a delayed or half message counts against. Only the server sets it, and only until delivery. */
    public static final String PAYER = "__TERN_PAYER";

    /**
     * Set on a message that was deliberately resent, such as a redriven dead letter. The value is the offset message
     * id of the original message.
     */
    public static final String REDRIVEN_FROM = "REDRIVEN_FROM";

    /** Marks a delayed message that was rescheduled, and so was stored a second time under its id on purpose. */
    public static final String RESCHEDULED = "__TERN_RESCHEDULED";

    /** Set by {@code tern copy}: the message's origin. Kafka's consumers do not see it. */
    public static final String COPIED_FROM = "COPIED_FROM";

    /** The message's lite topic, a feature that only RocketMQ supports. */
    public static final String LITE_TOPIC = "__LITE_TOPIC";

    public static final String CORRELATION_ID = "CORRELATION_ID";

    /** The requester's timeout, in milliseconds. */
    public static final String TTL = "TTL";

    public static final String REPLY_ARRIVED = "ARRIVE_TIME";

    /** The producer's self-reported host name, shown to gRPC consumers. */
    public static final String BORN_HOST = "__BORNHOST";

    /** The trace context of gRPC clients. */
    public static final String TRACE_CONTEXT = "TRACE_CONTEXT";

    /** Why consumption failed. Set on retries and dead letters if the consumer's client reports it. */
    public static final String FAILURE = "FAILURE";

    /** The time at which consumption failed, in epoch milliseconds. */
    public static final String FAILURE_MS = "FAILURE_MS";

    /** Database engine only: set on a retried dead letter, and names the only group that receives it. */
    public static final String RETRY_GROUP = "TERN_RETRY_GROUP";

    /** Database engine only: the number of redeliveries before the message became a dead letter. */
    public static final String DEAD_LETTER_RETRIES = "TERN_DLQ_RETRIES";

    /** Marks a copy of a dead letter that was made after its original topic had been deleted. */
    public static final String ORIGIN_DELETED = "TERN_ORIGIN_DELETED";

    /** Set on the retries and dead letters of a Kafka record: the queue that its producer has chosen, in this shard. */
    public static final String ORIGIN_QUEUE_ID = "TERN_ORIGIN_QID";

    // These hold the BinaryFields of a message.
    public static final String BINARY_KEY = "__TERN_KEY";
    public static final String BINARY_HEADERS = "__TERN_HEADERS";
    public static final String NULL_BODY = "__TERN_NULL";

    /** Marks an empty body as a value, so that it is no tombstone in a compacted topic. */
    public static final String EMPTY_BODY = "__TERN_EMPTY";

    /** Takes the place of {@link SysFlag#ORDERED_BY_KEY} in a keyed job, and in a copy, which a client sends. */
    public static final String ORDERED_BY_KEY = "__TERN_BY_KEY";

    /** Names the properties that were too large for the receiving client. Not reserved, so that applications see it. */
    public static final String OMITTED = "TERN_OMITTED";

    public static final char KEY_SEPARATOR = ' ';

    private PropertyNames() {}
}
