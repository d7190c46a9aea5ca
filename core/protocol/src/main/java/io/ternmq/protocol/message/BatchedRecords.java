package io.ternmq.protocol.message;

import java.nio.ByteOrder;
import java.util.Arrays;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over messages in the {@linkplain RecordBatchLayout batch layout} without expanding them:
 * {@code while (records.next()) …}. The bytes must come from a {@link RecordBatchWriter}. Not thread-safe.
 */
public final class BatchedRecords {

    private final byte[] bytes;
    private final UnsafeBuffer view;
    private final MessageRecord base = new MessageRecord();
    private final DeltaRecord delta = new DeltaRecord();
    private final UniqueKeyLocator ids = new UniqueKeyLocator();
    private int next;
    private boolean isDelta;

    // The base's fields.
    private long offset;
    private long bornTimestamp;
    private int sysFlag;
    private int propertiesIndex;
    private int propertiesLength;

    /** The bytes of the base's properties before and after the value of its id. */
    private int beforeId;

    private int afterId;

    public BatchedRecords(byte[] bytes) {
        this.bytes = bytes;
        this.view = new UnsafeBuffer(bytes);
    }

    /** Returns whether there are records, and each is a {@link #storedBatch}. */
    public static boolean areStoredBatches(byte[] bytes) {
        var records = new BatchedRecords(bytes);
        while (records.next()) {
            if (records.storedBatch() == null) {
                return false;
            }
        }
        return bytes.length > 0;
    }

    /** Advances to the next message; returns false if there is none. */
    public boolean next() {
        if (next == bytes.length) {
            return false;
        }
        isDelta = delta.parse(view, next, bytes.length);
        next = isDelta ? delta.endIndex() : loadBase();
        return true;
    }

    private int loadBase() {
        int length = view.getInt(next + MessageRecordLayout.TOTAL_SIZE, ByteOrder.BIG_ENDIAN);
        base.wrap(view, next, length);
        offset = base.queueOffset();
        if (base.isBatch()) {
            return next + length;
        }
        bornTimestamp = base.bornTimestamp();
        sysFlag = base.sysFlag();
        propertiesIndex = base.propertiesIndex();
        propertiesLength = base.propertiesLength();
        boolean hasId = ids.locate(view, propertiesIndex, propertiesLength);
        beforeId = hasId ? ids.keyIndex() - propertiesIndex : Integer.MAX_VALUE;
        afterId = hasId ? propertiesLength - beforeId - ids.keyLength() : 0;
        return next + length;
    }

    /**
     * Returns the current record if it is a {@link io.ternmq.protocol.batch.StoredBatch}, otherwise null. Of the other
     * accessors, only {@link #offset} applies to a batch.
     */
    public @Nullable MessageRecord storedBatch() {
        return base.isBatch() ? base : null;
    }

    public boolean isBase() {
        return !isDelta;
    }

    /** Returns whether the message is a base, or has its base's properties except for the value of its id. */
    public boolean hasBaseProperties() {
        if (!isDelta) {
            return true;
        }
        int ownEnd = delta.ownIndex() + delta.ownLength();
        return delta.prefixLength() >= beforeId
                && delta.prefixLength() < propertiesLength - afterId
                && delta.suffixLength() >= afterId
                && PropertyScanner.indexOf(view, MessageProperties.ENTRY_SEPARATOR, delta.ownIndex(), ownEnd) == ownEnd;
    }

    public long offset() {
        return isDelta ? offset + delta.offsetDelta() : offset;
    }

    public long bornTimestamp() {
        return isDelta ? bornTimestamp + delta.bornTimeDelta() : bornTimestamp;
    }

    public int sysFlag() {
        return sysFlag;
    }

    /** Returns the array that holds the body. */
    public byte[] bytes() {
        return bytes;
    }

    public int bodyIndex() {
        return isDelta ? delta.bodyIndex() : base.bodyIndex();
    }

    public int bodyLength() {
        return isDelta ? delta.bodyLength() : base.bodyLength();
    }

    /** Returns a copy of the encoded properties. */
    public byte[] properties() {
        if (!isDelta) {
            return Arrays.copyOfRange(bytes, propertiesIndex, propertiesIndex + propertiesLength);
        }
        int prefix = delta.prefixLength();
        int suffix = delta.suffixLength();
        byte[] properties = new byte[prefix + delta.ownLength() + suffix];
        System.arraycopy(bytes, propertiesIndex, properties, 0, prefix);
        System.arraycopy(bytes, delta.ownIndex(), properties, prefix, delta.ownLength());
        System.arraycopy(
                bytes, propertiesIndex + propertiesLength - suffix, properties, properties.length - suffix, suffix);
        return properties;
    }
}
