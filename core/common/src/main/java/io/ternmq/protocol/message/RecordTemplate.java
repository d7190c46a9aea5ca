package io.ternmq.protocol.message;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Encodes a message by changing a copy of an earlier record. That works if the two differ only in body, born timestamp
 * and the value of the unique key, as the messages of a batch usually do. Their properties then need not be parsed
 * again. Topic, queue and hosts are those of the earlier record. Not thread-safe.
 */
public final class RecordTemplate {

    /** The largest record that is used as a template. For larger records, the saving is negligible. */
    private static final int RECORD_BYTES_MAX = 4 * 1024;

    private static final int UNSET = -1;

    private final CRC32 crc = new CRC32();
    private final byte[] record = new byte[RECORD_BYTES_MAX];
    private final ByteBuffer recordFields = ByteBuffer.wrap(record);
    /** The properties that the sender set on the template record. */
    private final byte[] earlierProperties = new byte[RECORD_BYTES_MAX];

    private final byte[] properties = new byte[RECORD_BYTES_MAX];
    private final UnsafeBuffer propertiesView = new UnsafeBuffer(properties);
    /** The bytes between the body and the sender's properties. */
    private byte[] middle = {};

    private int propertiesBytes = UNSET;
    private int bodyAt;
    private int keyAt;
    private int keyEnd;
    private boolean isInIdRange;
    private int flag;
    private int sysFlag;
    private int reconsumeTimes;
    private long preparedTransactionOffset;

    public void clear() {
        propertiesBytes = UNSET;
    }

    /**
     * Uses the record that was encoded from the fields as the template.
     *
     * @param keyIndex where the value of the unique key starts in the fields' properties
     */
    public void set(MessageFields fields, DirectBuffer encoded, int index, int length, int keyIndex, int keyLength) {
        if (length > RECORD_BYTES_MAX) {
            clear();
            return;
        }
        propertiesBytes = fields.propertiesBytes().capacity();
        fields.propertiesBytes().getBytes(0, earlierProperties, 0, propertiesBytes);
        keyAt = keyIndex;
        keyEnd = keyIndex + keyLength;
        flag = fields.flag();
        sysFlag = fields.sysFlag();
        reconsumeTimes = fields.reconsumeTimes();
        preparedTransactionOffset = fields.preparedTransactionOffset();
        bodyAt = MessageRecordLayout.bodyLength(fields.effectiveSysFlag()) + Integer.BYTES;
        encoded.getBytes(index, record, 0, bodyAt);
        int middleAt = bodyAt + fields.bodyLength();
        if (middle.length != length - middleAt - propertiesBytes) {
            middle = new byte[length - middleAt - propertiesBytes];
        }
        encoded.getBytes(index + middleAt, middle);
    }

    /** Returns the length of the message's record, or 0 if the message does not match the template. */
    public int measure(MessageFields fields) {
        if (fields.propertiesBytes().capacity() != propertiesBytes
                || fields.bodyLength() > RECORD_BYTES_MAX - bodyAt - middle.length - propertiesBytes
                || fields.flag() != flag
                || fields.sysFlag() != sysFlag
                || fields.reconsumeTimes() != reconsumeTimes
                || fields.preparedTransactionOffset() != preparedTransactionOffset) {
            return 0;
        }
        fields.propertiesBytes().getBytes(0, properties, 0, propertiesBytes);
        isInIdRange = IdRange.follows(earlierProperties, properties, keyAt, keyEnd - keyAt);
        // Copy the new unique key into the template's properties, so that one comparison checks all the other bytes.
        System.arraycopy(properties, keyAt, earlierProperties, keyAt, keyEnd - keyAt);
        return Arrays.equals(properties, 0, propertiesBytes, earlierProperties, 0, propertiesBytes) && isKeyWhole()
                ? bodyAt + fields.bodyLength() + middle.length + propertiesBytes
                : 0;
    }

    private boolean isKeyWhole() {
        int i = keyAt;
        for (; i <= keyEnd - Long.BYTES; i += Long.BYTES) {
            if (EightBytes.equalTo(EightBytes.at(propertiesView, i), MessageProperties.ENTRY_SEPARATOR) != 0) {
                return false;
            }
        }
        for (; i < keyEnd; i++) {
            if (properties[i] == MessageProperties.ENTRY_SEPARATOR) {
                return false;
            }
        }
        return true;
    }

    /** Returns the {@link KeyHash} of the unique key of the message last passed to {@link #measure}. */
    public long keyHash(long topicSeed) {
        return KeyHash.of(topicSeed, propertiesView, keyAt, keyEnd - keyAt);
    }

    /** Returns whether the message last passed to {@link #measure} is in the {@link IdRange} of the one before it. */
    public boolean isInIdRange() {
        return isInIdRange;
    }

    /** Returns the hash of the id range, if {@link #isInIdRange}. */
    public long idRangeHash(long topicSeed) {
        return IdRange.hash(topicSeed, propertiesView, keyAt);
    }

    /** Writes the record of the message last passed to {@link #measure}, as {@link MessageRecordEncoder} would. */
    public void encode(MessageFields fields, MutableDirectBuffer dst, int index, int length) {
        int bodyBytes = fields.bodyLength();
        fields.body().getBytes(fields.bodyIndex(), record, bodyAt, bodyBytes);
        System.arraycopy(middle, 0, record, bodyAt + bodyBytes, middle.length);
        System.arraycopy(properties, 0, record, length - propertiesBytes, propertiesBytes);
        crc.reset();
        crc.update(record, bodyAt, bodyBytes);
        recordFields
                .putInt(MessageRecordLayout.TOTAL_SIZE, length)
                .putInt(MessageRecordLayout.BODY_CRC, (int) crc.getValue() & Integer.MAX_VALUE)
                .putLong(MessageRecordLayout.BORN_TIMESTAMP, fields.bornTimestamp())
                .putInt(bodyAt - Integer.BYTES, bodyBytes);
        dst.putBytes(index, record, 0, length);
    }
}
