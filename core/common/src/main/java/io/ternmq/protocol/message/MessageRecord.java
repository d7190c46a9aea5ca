package io.ternmq.protocol.message;

import static java.nio.ByteOrder.BIG_ENDIAN;

import java.util.List;
import java.util.function.BiConsumer;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A flyweight over a message record. Call {@link #wrap}, then {@link #validate} if the bytes may be corrupt, then the
 * accessors. Nothing is copied, except for the strings, arrays and addresses that accessors return. Not thread-safe.
 */
public final class MessageRecord {
    private final PropertyScanner scanner = new PropertyScanner();
    private DirectBuffer buffer = new UnsafeBuffer(0, 0);
    private int index;
    private int length;
    private @Nullable HostAddress lastStoreHost;

    public MessageRecord wrap(DirectBuffer buffer, int index, int length) {
        buffer.boundsCheck(index, length);
        this.buffer = buffer;
        this.index = index;
        this.length = length;
        return this;
    }

    /**
     * Checks that the length fields exactly fill the record, which the other methods rely on. Never reads outside the
     * wrapped range. Does not verify the checksum; see {@link #bodyCrcMatches}.
     *
     * @return a description of the problem, or null if the structure is valid
     */
    public @Nullable String validate() {
        if (length < MessageRecordLayout.RECORD_BYTES_MIN) {
            return problem("record", length, "at least " + MessageRecordLayout.RECORD_BYTES_MIN + " bytes");
        }
        int totalSize = totalSize();
        if (totalSize != length) {
            return problem("totalSize", totalSize, Integer.toString(length));
        }
        int magic = magic();
        if (!MessageRecordLayout.isSingleMessage(magic) && !isBatch()) {
            return problem("magic", "0x" + Integer.toHexString(magic), "a message record's");
        }
        return validateLengths(MessageRecordLayout.topicLengthBytes(magic));
    }

    private @Nullable String validateLengths(int topicLengthBytes) {
        int afterBodyLength = MessageRecordLayout.bodyLength(sysFlag()) + Integer.BYTES;
        int bodyBytesMax =
                length - afterBodyLength - topicLengthBytes - MessageRecordLayout.propertiesLengthBytes(magic());
        if (bodyBytesMax < 0) {
            return problem("record", length, "enough bytes for both hosts");
        }
        int bodyLength = intAt(afterBodyLength - Integer.BYTES);
        if (bodyLength < 0 || bodyLength > bodyBytesMax) {
            return problem("bodyLength", bodyLength, "0.." + bodyBytesMax);
        }
        int topicBytesMax = bodyBytesMax - bodyLength;
        int at = index + afterBodyLength + bodyLength;
        int topicLength = topicLengthBytes == Byte.BYTES ? buffer.getByte(at) : buffer.getShort(at, BIG_ENDIAN);
        if (topicLength < 1 || topicLength > Math.min(topicBytesMax, MessageRecordLayout.TOPIC_BYTES_MAX)) {
            return problem("topicLength", topicLength, "1.." + topicBytesMax);
        }
        int propertiesLength = propertiesLengthAt(at + topicLengthBytes + topicLength);
        if (propertiesLength != topicBytesMax - topicLength) {
            return problem("propertiesLength", propertiesLength, Integer.toString(topicBytesMax - topicLength));
        }
        return null;
    }

    private static String problem(String name, Object value, String expectation) {
        return name + ": " + value + " (expected: " + expectation + ")";
    }

    public boolean bodyCrcMatches() {
        return new BodyChecksum().of(buffer, bodyIndex(), bodyLength()) == bodyCrc();
    }

    /** The buffer that all indexes refer to. */
    public DirectBuffer buffer() {
        return buffer;
    }

    public int recordIndex() {
        return index;
    }

    /** Returns the number of wrapped bytes, which equals {@link #totalSize} in a valid record. */
    public int length() {
        return length;
    }

    /** Copies the record to this place, unless it is there already. */
    @SuppressWarnings("ReferenceEquality") // the same instance is meant
    public void placeAt(MutableDirectBuffer out, int at) {
        if (out.byteArray() != buffer.byteArray() || out.addressOffset() + at != buffer.addressOffset() + index) {
            out.putBytes(at, buffer, index, length);
        }
    }

    public int totalSize() {
        return intAt(MessageRecordLayout.TOTAL_SIZE);
    }

    /** Returns one of the magic numbers of {@link MessageRecordLayout}. */
    public int magic() {
        return intAt(MessageRecordLayout.MAGIC);
    }

    /** Returns whether this is a {@link io.ternmq.protocol.batch.StoredBatch}, which only a sink that asks for it gets. */
    public boolean isBatch() {
        return magic() == MessageRecordLayout.MAGIC_BATCH;
    }

    public boolean isWide() {
        return magic() == MessageRecordLayout.MAGIC_WIDE;
    }

    public int bodyCrc() {
        return intAt(MessageRecordLayout.BODY_CRC);
    }

    public int queueId() {
        return intAt(MessageRecordLayout.QUEUE_ID);
    }

    public int flag() {
        return intAt(MessageRecordLayout.FLAG);
    }

    public long queueOffset() {
        return longAt(MessageRecordLayout.QUEUE_OFFSET);
    }

    /** Returns the record's position in the shard's log. */
    public long position() {
        return longAt(MessageRecordLayout.PHYSICAL_OFFSET);
    }

    public int sysFlag() {
        return intAt(MessageRecordLayout.SYS_FLAG);
    }

    /** Returns the producer's timestamp, in epoch milliseconds. */
    public long bornTimestamp() {
        return longAt(MessageRecordLayout.BORN_TIMESTAMP);
    }

    public HostAddress bornHost() {
        return HostAddress.read(
                buffer, index + MessageRecordLayout.BORN_HOST, MessageRecordLayout.bornHostBytes(sysFlag()));
    }

    /** Returns the broker's timestamp, in epoch milliseconds. */
    public long storeTimestamp() {
        return longAt(MessageRecordLayout.storeTimestamp(sysFlag()));
    }

    /** Returns the broker's advertised address at the time of storing. */
    public HostAddress storeHost() {
        int sysFlag = sysFlag();
        int at = index + MessageRecordLayout.storeHost(sysFlag);
        int hostBytes = MessageRecordLayout.storeHostBytes(sysFlag);
        HostAddress host = lastStoreHost;
        if (host == null || !host.isIpv4At(buffer, at, hostBytes)) {
            host = HostAddress.read(buffer, at, hostBytes);
            lastStoreHost = host;
        }
        return host;
    }

    public int reconsumeTimes() {
        return intAt(MessageRecordLayout.reconsumeTimes(sysFlag()));
    }

    /** Returns the position of the originating half message, or 0 if there is none. */
    public long preparedTransactionOffset() {
        return longAt(MessageRecordLayout.preparedTransactionOffset(sysFlag()));
    }

    public int bodyLength() {
        return intAt(MessageRecordLayout.bodyLength(sysFlag()));
    }

    public int bodyIndex() {
        return index + MessageRecordLayout.bodyLength(sysFlag()) + Integer.BYTES;
    }

    /** Returns a copy of the body as sent (possibly compressed). */
    public byte[] body() {
        byte[] body = new byte[bodyLength()];
        buffer.getBytes(bodyIndex(), body);
        return body;
    }

    public int topicLength() {
        int at = topicLengthIndex();
        return MessageRecordLayout.topicLengthBytes(magic()) == Short.BYTES
                ? buffer.getShort(at, BIG_ENDIAN)
                : buffer.getByte(at);
    }

    public int topicIndex() {
        return topicLengthIndex() + MessageRecordLayout.topicLengthBytes(magic());
    }

    public String topic() {
        return Utf8.decode(buffer, topicIndex(), topicLength());
    }

    public int propertiesLength() {
        return propertiesLengthAt(propertiesLengthIndex());
    }

    private int propertiesLengthAt(int at) {
        return isWide() ? buffer.getInt(at, BIG_ENDIAN) : buffer.getShort(at, BIG_ENDIAN);
    }

    /** Returns the size up to which the properties may grow in a copy of this record. */
    public int propertiesBytesMax() {
        return MessageRecordLayout.propertiesBytesMax(isWide(), bodyLength());
    }

    public int propertiesIndex() {
        return propertiesLengthIndex() + MessageRecordLayout.propertiesLengthBytes(magic());
    }

    public @Nullable String property(String name) {
        return MessageProperties.find(buffer, propertiesIndex(), propertiesLength(), name);
    }

    /** Returns whether the text is the message's id or one of its keys, in the stored form. */
    public boolean hasKey(String key) {
        String keys = property(PropertyNames.KEYS);
        return (keys != null && List.of(keys.split(" ", -1)).contains(key))
                || key.equals(property(PropertyNames.UNIQUE_KEY))
                || key.equals(property(PropertyNames.BINARY_KEY));
    }

    public void forEachProperty(BiConsumer<String, String> consumer) {
        scanner.wrap(buffer, propertiesIndex(), propertiesLength());
        while (scanner.next()) {
            consumer.accept(scanner.name(), scanner.value());
        }
    }

    private int topicLengthIndex() {
        int bodyLengthAt = MessageRecordLayout.bodyLength(sysFlag());
        return index + bodyLengthAt + Integer.BYTES + intAt(bodyLengthAt);
    }

    private int propertiesLengthIndex() {
        int at = topicLengthIndex();
        return MessageRecordLayout.topicLengthBytes(magic()) == Short.BYTES
                ? at + Short.BYTES + buffer.getShort(at, BIG_ENDIAN)
                : at + Byte.BYTES + buffer.getByte(at);
    }

    private int intAt(int field) {
        return buffer.getInt(index + field, BIG_ENDIAN);
    }

    private long longAt(int field) {
        return buffer.getLong(index + field, BIG_ENDIAN);
    }
}
