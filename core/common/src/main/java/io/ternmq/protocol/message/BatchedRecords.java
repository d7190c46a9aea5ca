package io.ternmq.protocol.message;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over messages in the {@linkplain RecordBatchLayout batch layout} without expanding them:
 * {@code while (records.next()) …}. The bytes must come from a {@link RecordBatchWriter}. Not thread-safe.
 */
public final class BatchedRecords {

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
        this.view = new UnsafeBuffer(bytes);
    }

    /** @param bytes from index 0 to its capacity */
    public BatchedRecords(ByteBuffer bytes) {
        this.view = new UnsafeBuffer(bytes);
    }

    /** Advances to the next message; returns false if there is none. */
    public boolean next() {
        if (next == view.capacity()) {
            return false;
        }
        isDelta = delta.parse(view, next, view.capacity());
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

    /** Returns the buffer that holds the body. */
    public DirectBuffer buffer() {
        return view;
    }

    public int bodyIndex() {
        return isDelta ? delta.bodyIndex() : base.bodyIndex();
    }

    public int bodyLength() {
        return isDelta ? delta.bodyLength() : base.bodyLength();
    }

    /** Returns the size of the id of a message that {@linkplain #hasBaseProperties has its base's properties}, or 0. */
    public int idLength() {
        int length = isDelta ? delta.prefixLength() + delta.ownLength() + delta.suffixLength() : propertiesLength;
        return beforeId == Integer.MAX_VALUE ? 0 : length - beforeId - afterId;
    }

    /** Copies the {@link #idLength} bytes of the id, without the cost of {@link #properties}. */
    public void copyId(byte[] out, int index) {
        if (!isDelta) {
            view.getBytes(propertiesIndex + beforeId, out, index, idLength());
            return;
        }
        int shared = delta.prefixLength() - beforeId;
        int suffix = delta.suffixLength();
        view.getBytes(propertiesIndex + beforeId, out, index, shared);
        view.getBytes(delta.ownIndex(), out, index + shared, delta.ownLength());
        view.getBytes(
                propertiesIndex + propertiesLength - suffix, out, index + shared + delta.ownLength(), suffix - afterId);
    }

    /** Returns a copy of the encoded properties. */
    public byte[] properties() {
        if (!isDelta) {
            byte[] properties = new byte[propertiesLength];
            view.getBytes(propertiesIndex, properties);
            return properties;
        }
        int prefix = delta.prefixLength();
        int suffix = delta.suffixLength();
        byte[] properties = new byte[prefix + delta.ownLength() + suffix];
        view.getBytes(propertiesIndex, properties, 0, prefix);
        view.getBytes(delta.ownIndex(), properties, prefix, delta.ownLength());
        view.getBytes(propertiesIndex + propertiesLength - suffix, properties, properties.length - suffix, suffix);
        return properties;
    }
}
