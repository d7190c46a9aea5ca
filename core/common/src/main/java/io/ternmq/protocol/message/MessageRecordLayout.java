package io.ternmq.protocol.message;

import io.ternmq.admin.NameEscaping;

/**
 * Byte layout of a message record, big-endian, as RocketMQ clients decode it.
 * <pre>
 *    0        4        8        12       16       20                28
 *    +--------+--------+--------+--------+--------+-----------------+
 *    | total  | magic  |body CRC|queue id|  flag  |  queue offset   |
 *    +--------+--------+--------+--------+--------+-----------------+
 *    28                36       40                48        + 8 or 20
 *    +-----------------+--------+-----------------+-----------------+
 *    |physical position|sys flag| born timestamp  |  born host      |
 *    +-----------------+--------+-----------------+-----------------+
 *    after the born host        + 8 or 20
 *    +-----------------+-----------------+--------+-----------------+
 *    | store timestamp |   store host    |retried |prepared position|
 *    +-----------------+-----------------+--------+-----------------+
 *    +--------+------…-+------+---…---+------+-----…------+
 *    |  body length    | body |topic  | topic| properties | properties
 *    |    4   |        |      |length | UTF-8| length  2  | UTF-8
 *    +--------+------…-+------+---…---+------+-----…------+
 * </pre>
 * A host is a 4-byte address (16 bytes if its {@link SysFlag} bit is set) and a 4-byte port. The topic length takes
 * one byte with {@link #MAGIC_V1} and two with {@link #MAGIC_V2}. The body checksum is CRC-32 with the top bit
 * cleared.
 */
public final class MessageRecordLayout {
    public static final int TOTAL_SIZE = 0;
    public static final int MAGIC = TOTAL_SIZE + Integer.BYTES;
    public static final int BODY_CRC = MAGIC + Integer.BYTES;
    public static final int QUEUE_ID = BODY_CRC + Integer.BYTES;
    public static final int FLAG = QUEUE_ID + Integer.BYTES;
    public static final int QUEUE_OFFSET = FLAG + Integer.BYTES;
    public static final int PHYSICAL_OFFSET = QUEUE_OFFSET + Long.BYTES;
    public static final int SYS_FLAG = PHYSICAL_OFFSET + Long.BYTES;
    public static final int BORN_TIMESTAMP = SYS_FLAG + Integer.BYTES;
    public static final int BORN_HOST = BORN_TIMESTAMP + Long.BYTES;

    /** Magic for a topic of at most 127 bytes. */
    public static final int MAGIC_V1 = 0xDAA320A7;
    /** Magic for a longer topic. */
    public static final int MAGIC_V2 = 0xDAA320AB;

    /** Magic for a record that holds a whole batch. Its topic length takes two bytes. RocketMQ's clients never get one. */
    public static final int MAGIC_BATCH = 0x54454241; // "TEBA"

    /** Magic for {@link WideRecords}. The topic length takes two bytes, and the properties length four. */
    public static final int MAGIC_WIDE = 0x54455749; // "TEWI"

    public static final int HOST_BYTES_IPV4 = 4 + Integer.BYTES;
    public static final int HOST_BYTES_IPV6 = 16 + Integer.BYTES;

    public static final int TOPIC_BYTES_MAX_V1 = 127;
    public static final int TOPIC_BYTES_MAX = NameEscaping.STORED_CHARS_MAX;
    /** The properties length is a two-byte field that clients read as signed. */
    public static final int PROPERTIES_BYTES_MAX = Short.MAX_VALUE;
    /** Maximum body size on the wire, after any compression. */
    public static final int BODY_BYTES_MAX = 4 * 1024 * 1024;

    /** The largest body that the log can hold. Beyond {@link #BODY_BYTES_MAX}, only Kafka's producers can send one. */
    public static final int LARGE_BODY_BYTES_MAX = 16 * 1024 * 1024;

    /** Record size without hosts, body, topic and properties, with {@link #MAGIC_V1}. */
    private static final int FIXED_BYTES =
            BORN_HOST + Long.BYTES + Integer.BYTES + Long.BYTES + Integer.BYTES + Byte.BYTES + Short.BYTES;

    /** Minimum record size: two IPv4 hosts, and empty body, topic and properties. */
    public static final int RECORD_BYTES_MIN = FIXED_BYTES + 2 * HOST_BYTES_IPV4;

    /** A wide record may have two bytes more. */
    public static final int RECORD_BYTES_MAX =
            FIXED_BYTES + Byte.BYTES + 2 * HOST_BYTES_IPV6 + BODY_BYTES_MAX + TOPIC_BYTES_MAX + PROPERTIES_BYTES_MAX;

    private MessageRecordLayout() {}

    public static int bornHostBytes(int sysFlag) {
        return (sysFlag & SysFlag.BORN_HOST_IPV6) == 0 ? HOST_BYTES_IPV4 : HOST_BYTES_IPV6;
    }

    public static int storeHostBytes(int sysFlag) {
        return (sysFlag & SysFlag.STORE_HOST_IPV6) == 0 ? HOST_BYTES_IPV4 : HOST_BYTES_IPV6;
    }

    public static int storeTimestamp(int sysFlag) {
        return BORN_HOST + bornHostBytes(sysFlag);
    }

    public static int storeHost(int sysFlag) {
        return storeTimestamp(sysFlag) + Long.BYTES;
    }

    public static int reconsumeTimes(int sysFlag) {
        return storeHost(sysFlag) + storeHostBytes(sysFlag);
    }

    static int preparedTransactionOffset(int sysFlag) {
        return reconsumeTimes(sysFlag) + Integer.BYTES;
    }

    /** Returns the offset of the body length within a record with these flags. The body follows it. */
    public static int bodyLength(int sysFlag) {
        return preparedTransactionOffset(sysFlag) + Long.BYTES;
    }

    public static int topicLengthBytes(int magic) {
        return magic == MAGIC_V2 || magic == MAGIC_BATCH || magic == MAGIC_WIDE ? Short.BYTES : Byte.BYTES;
    }

    public static int propertiesLengthBytes(int magic) {
        return magic == MAGIC_WIDE ? Integer.BYTES : Short.BYTES;
    }

    public static boolean isSingleMessage(int magic) {
        return magic == MAGIC_V1 || magic == MAGIC_V2 || magic == MAGIC_WIDE;
    }

    /** A wide record's properties may also take the space that its body leaves. */
    static int propertiesBytesMax(boolean isWide, int bodyBytes) {
        return PROPERTIES_BYTES_MAX + (isWide ? Math.max(0, BODY_BYTES_MAX - bodyBytes) : 0);
    }
}
