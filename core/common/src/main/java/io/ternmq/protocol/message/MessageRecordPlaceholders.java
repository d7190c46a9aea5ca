package io.ternmq.protocol.message;

import static java.nio.ByteOrder.BIG_ENDIAN;

import org.agrona.MutableDirectBuffer;

/** Fills in the record fields that the log assigns: queue offset, position and store timestamp. */
public final class MessageRecordPlaceholders {
    private MessageRecordPlaceholders() {}

    /**
     * @param position the record's position in the shard's log
     * @param storeTimeMs epoch milliseconds
     */
    public static void fill(MutableDirectBuffer buffer, int index, long queueOffset, long position, long storeTimeMs) {
        int sysFlag = buffer.getInt(index + MessageRecordLayout.SYS_FLAG, BIG_ENDIAN);
        buffer.putLong(index + MessageRecordLayout.QUEUE_OFFSET, queueOffset, BIG_ENDIAN);
        buffer.putLong(index + MessageRecordLayout.PHYSICAL_OFFSET, position, BIG_ENDIAN);
        buffer.putLong(index + MessageRecordLayout.storeTimestamp(sysFlag), storeTimeMs, BIG_ENDIAN);
        if ((sysFlag & SysFlag.APPEND_TIME) != 0) {
            buffer.putLong(index + MessageRecordLayout.BORN_TIMESTAMP, storeTimeMs, BIG_ENDIAN);
        }
    }

    /**
     * Sets the new position of a record that compaction relocates. The original position is preserved in the
     * prepared-transaction offset field. Committed transactional messages keep their original position in the same
     * field.
     */
    public static void move(MutableDirectBuffer buffer, int index, long position) {
        int sysFlag = buffer.getInt(index + MessageRecordLayout.SYS_FLAG, BIG_ENDIAN);
        int firstAt = index + MessageRecordLayout.preparedTransactionOffset(sysFlag);
        if (buffer.getLong(firstAt, BIG_ENDIAN) == 0) {
            buffer.putLong(
                    firstAt, buffer.getLong(index + MessageRecordLayout.PHYSICAL_OFFSET, BIG_ENDIAN), BIG_ENDIAN);
        }
        buffer.putLong(index + MessageRecordLayout.PHYSICAL_OFFSET, position, BIG_ENDIAN);
    }
}
