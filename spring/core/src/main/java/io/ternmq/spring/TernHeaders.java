package io.ternmq.spring;

/** The header names available to {@code @Header} in addition to the message's properties. */
public final class TernHeaders {

    /** The topic, a string. */
    public static final String TOPIC = "ternmq_topic";

    /** The message id, a string. */
    public static final String MESSAGE_ID = "ternmq_id";

    /** The first key, a string; absent without one. */
    public static final String KEY = "ternmq_key";

    /** All keys, a list of strings. */
    public static final String KEYS = "ternmq_keys";

    /** The tag, a string; absent without one. */
    public static final String TAG = "ternmq_tag";

    /** The ordering group, a string; absent without one. */
    public static final String ORDERING_GROUP = "ternmq_ordering_group";

    /** The delivery attempt, an integer starting at 1. */
    public static final String ATTEMPT = "ternmq_attempt";

    /** The partition number, an integer. */
    public static final String PARTITION = "ternmq_partition";

    /** The offset in the partition, a long. */
    public static final String OFFSET = "ternmq_offset";

    /** The creation time by the sender's clock, an {@link java.time.Instant}. */
    public static final String SENT_AT = "ternmq_sent_at";

    /** The {@link Acknowledgement}; only in a binding of Spring Cloud Stream whose {@code ack-mode} is manual. */
    public static final String ACKNOWLEDGEMENT = "ternmq_acknowledgement";

    private TernHeaders() {}
}
