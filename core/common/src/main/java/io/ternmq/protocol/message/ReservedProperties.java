package io.ternmq.protocol.message;

import static io.ternmq.protocol.message.PropertyNames.*;

import java.util.List;
import java.util.Map;
import java.util.Set;

/** The property names reserved for brokers and clients. Applications can neither set nor see them. */
public final class ReservedProperties {

    private static final String TRANSIENT_PREFIX = "__RMQ.TRANSIENT.";

    /** What the sender has said about the message. Every copy of the message keeps these. */
    private static final Set<String> CONTENT = Set.of(
            KEYS,
            TAGS,
            SHARDING_KEY,
            LANE,
            PRIORITY,
            PropertyNames.EXPIRES_AT_MS,
            PropertyNames.BINARY_KEY,
            PropertyNames.BINARY_HEADERS,
            PropertyNames.NULL_BODY,
            PropertyNames.EMPTY_BODY,
            PropertyNames.ORDERED_BY_KEY,
            PropertyNames.RESCHEDULED,
            TRACE_CONTEXT,
            BORN_HOST,
            "BUYER_ID",
            "EXTEND_UNIQ_INFO");

    /** The id, and the state of one send or delivery. */
    private static final Set<String> DELIVERY = Set.of(
            UNIQUE_KEY,
            WAIT_STORED,
            DELAY_LEVEL,
            RETRY_TOPIC,
            REAL_TOPIC,
            REAL_QUEUE_ID,
            TRANSACTION_PREPARED,
            TRANSACTION_ID,
            TRANSACTION_CHECK_TIMES,
            "TRAN_PREPARED_QUEUE_OFFSET",
            CHECK_IMMUNITY_SECONDS,
            PRODUCER_GROUP,
            ORIGIN_MESSAGE_ID,
            PropertyNames.RETRY_GROUP,
            PropertyNames.JOB_KEY,
            PropertyNames.PAYER,
            PropertyNames.DEAD_LETTER_RETRIES,
            PropertyNames.ORIGIN_DELETED,
            PropertyNames.ORIGIN_QUEUE_ID,
            DEAD_LETTER_ORIGIN_TOPIC,
            DEAD_LETTER_ORIGIN_MESSAGE_ID,
            RECONSUME_TIME,
            MAX_RECONSUME_TIMES,
            MSG_REGION,
            TRACE_ON,
            CLUSTER,
            INNER_NUM,
            "INNER_BASE",
            "INNER_MULTI_DISPATCH",
            "INNER_MULTI_QUEUE_OFFSET",
            TIMER_DELIVER_MS,
            TIMER_DELAY_SECONDS,
            TIMER_DELAY_MS,
            TIMER_OUT_MS,
            "TIMER_ENQUEUE_MS",
            "TIMER_DEQUEUE_MS",
            "TIMER_ROLL_TIMES",
            "TIMER_ROLL_LABEL",
            TIMER_CANCELLED_KEY,
            "TIMER_DELAY_LEVEL",
            FIRST_POP_TIME,
            REPLY_TO_CLIENT,
            PUSH_REPLY_TIME,
            POP_CHECK,
            "POP_CK_OFFSET",
            PREPARED_BY,
            REPLY_ARRIVED,
            "MIN_OFFSET",
            "MAX_OFFSET",
            "CONSUME_START_TIME",
            LITE_TOPIC,
            "BORN_TIMESTAMP",
            "__CRC32#");

    /** RocketMQ reserves these, but TernMQ sets them at most for a request or its reply. */
    private static final Set<String> PASSED_ON = Set.of(
            CORRELATION_ID,
            MESSAGE_TYPE,
            TTL,
            "ORIGIN_GROUP",
            "TRANSFER_FLAG",
            "CORRECTION_FLAG",
            "MQ2_FLAG",
            "DUP_INFO",
            "INSTANCE_ID",
            "PROPERTY_FORWARD_QUEUE_ID",
            "REDIRECT",
            "E_T");

    /** The queue adds these, and applications may read them. */
    private static final Set<String> ADDED = Set.of(
            PropertyNames.FAILURE, PropertyNames.FAILURE_MS, PropertyNames.REDRIVEN_FROM, PropertyNames.COPIED_FROM);

    private ReservedProperties() {}

    /** Returns the names of those properties of a stored message that are not its sender's own data. */
    public static List<String> systemNames(Map<String, String> stored) {
        boolean isRequest = isRequest(stored);
        return stored.keySet().stream()
                .filter(name -> PASSED_ON.contains(name) ? isRequest : contains(name) || ADDED.contains(name))
                .toList();
    }

    /** An embedded queue's request names no client, and its correlation id is made of its message id. */
    static boolean isRequest(Map<String, String> stored) {
        String correlation = stored.getOrDefault(CORRELATION_ID, "");
        String id = stored.get(UNIQUE_KEY);
        return stored.containsKey(REPLY_TO_CLIENT)
                || (id != null && (correlation.equals(id) || correlation.startsWith(id + '#')));
    }

    public static boolean contains(String name) {
        return DELIVERY.contains(name)
                || CONTENT.contains(name)
                || PASSED_ON.contains(name)
                || name.startsWith(TRANSIENT_PREFIX);
    }

    /** Returns whether this is a reserved property that belongs to the message, rather than to one send or delivery. */
    public static boolean isContent(String name) {
        return CONTENT.contains(name);
    }
}
