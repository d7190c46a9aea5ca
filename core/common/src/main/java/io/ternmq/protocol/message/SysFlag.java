package io.ternmq.protocol.message;

/** The bits of RocketMQ's {@code sysFlag} in records and send requests. */
public final class SysFlag {
    public static final int COMPRESSED = 1;
    public static final int MULTI_TAGS = 1 << 1;
    public static final int TRANSACTION_PREPARED = 1 << 2;
    public static final int TRANSACTION_COMMIT = 2 << 2;
    public static final int TRANSACTION_ROLLBACK = 3 << 2;
    /** The two bits of the transaction state; 0 means not transactional. */
    public static final int TRANSACTION_MASK = 3 << 2;

    public static final int BORN_HOST_IPV6 = 1 << 4;
    public static final int STORE_HOST_IPV6 = 1 << 5;

    /** The compression type; 0 and 3 both mean zlib. */
    public static final int COMPRESSION_MASK = 7 << 8;

    public static final int COMPRESSION_LZ4 = 1 << 8;
    public static final int COMPRESSION_ZSTD = 2 << 8;
    public static final int COMPRESSION_ZLIB = 3 << 8;

    /** TernMQ's own: the born timestamp is the time of storing, as with Kafka's {@code LogAppendTime}. */
    public static final int APPEND_TIME = 1 << 24;

    /** TernMQ's own: a Kafka producer has sent the message, so its key is its {@link OrderingKey}. */
    public static final int ORDERED_BY_KEY = 1 << 25;

    /** TernMQ's own: the sender is no MQTT client, although the message has the property {@link MqttOrigin#CLIENT}. */
    public static final int COPIED_MQTT_CLIENT = 1 << 26;

    /**
     * TernMQ's own: the message has an {@linkplain MessageExpiry expiry time}. A delta shares this flag with its base,
     * and a stored batch never has it, so both can be delivered without a look at each message's properties.
     */
    public static final int EXPIRES = 1 << 27;

    private SysFlag() {}
}
