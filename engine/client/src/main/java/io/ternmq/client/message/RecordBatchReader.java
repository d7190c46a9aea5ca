package io.ternmq.client.message;

import static java.nio.ByteOrder.BIG_ENDIAN;

import io.netty.buffer.ByteBuf;
import io.ternmq.Partition;
import io.ternmq.UnavailableException;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.batch.BatchSlice;
import io.ternmq.protocol.message.DeltaRecord;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.MessageRecordLayout;
import io.ternmq.protocol.message.OffsetMessageId;
import io.ternmq.protocol.message.RecordBatchLayout;
import io.ternmq.protocol.remoting.FrameBody;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Decodes one response that consists of {@linkplain RecordBatchLayout record batches}. */
final class RecordBatchReader {

    /** Each I/O thread reuses its buffers, which therefore stay in the CPU cache. */
    private static final ThreadLocal<BatchSlice> SLICES =
            ThreadLocal.withInitial(() -> new BatchSlice(BatchCodecs::decompress));

    private final RecordReader records;
    private final String topic;
    private final UnsafeBuffer view = new UnsafeBuffer(0, 0);
    private final MessageRecord record = new MessageRecord();
    private final DeltaRecord delta = new DeltaRecord();
    private final ArrayList<StoredMessage> messages = new ArrayList<>();
    private int at;
    private long sentMs;
    private long storedMs;
    private Instant sentAt = Instant.EPOCH;
    private Instant storedAt = Instant.EPOCH;

    /**
     * A message's properties, stored as its base's with some bytes of its own in the middle. Usually only the end of the
     * message id differs, so those bytes fit in a long and need no array.
     *
     * @param own null if there are at most eight
     * @param lastEight holds the own bytes in its low bytes, big-endian, if {@code own} is null
     */
    @SuppressWarnings("ArrayRecordComponent") // instances are never compared
    record SharedDetails(
            EncodedDetails base,
            long position,
            char prefixBytes,
            char ownBytes,
            char suffixBytes,
            byte @Nullable [] own,
            long lastEight)
            implements Supplier<StoredMessage.Details>, StoredMessage.OrderingKeyDecoder {
        @Override
        public StoredMessage.Details get() {
            return expanded().get();
        }

        @Override
        public String orderingKey() {
            return expanded().orderingKey();
        }

        @Override
        public int sysFlag() {
            return base.sysFlag();
        }

        private EncodedDetails expanded() {
            byte[] shared = base.properties();
            byte[] properties = Arrays.copyOf(shared, prefixBytes + ownBytes + suffixBytes);
            byte[] end = own != null
                    ? own
                    : ByteBuffer.allocate(Long.BYTES).putLong(lastEight).array();
            System.arraycopy(end, end.length - ownBytes, properties, prefixBytes, ownBytes);
            System.arraycopy(shared, shared.length - suffixBytes, properties, prefixBytes + ownBytes, suffixBytes);
            return base.with(position, properties);
        }
    }

    /** The details of a message of a stored batch whose only property is its id, like that of {@code base}. */
    record IdDetails(EncodedDetails base, long position, long idNumber)
            implements Supplier<StoredMessage.Details>, StoredMessage.OrderingKeyDecoder {
        @Override
        public StoredMessage.Details get() {
            return base.withOnlyId(position, onlyId());
        }

        @Override
        public String onlyId() {
            return BatchSlice.id(base.properties(), idNumber);
        }

        @Override
        public String orderingKey() {
            return "";
        }

        @Override
        public int sysFlag() {
            return base.sysFlag();
        }
    }

    RecordBatchReader(RecordReader records, String topic, ByteBuf body) {
        this.records = records;
        this.topic = topic;
        FrameBody.wrap(view, body);
    }

    /** @throws UnavailableException if a record is corrupt */
    List<StoredMessage> read() {
        while (at < view.capacity()) {
            int length = RecordReader.wrap(topic, record, view, at);
            if (record.isBatch()) {
                readSlice();
                at += length + BatchSlice.RANGE_BYTES;
                continue;
            }
            StoredMessage base = records.message(record);
            messages.add(base);
            at += length;
            if (isAtDelta()) {
                readDeltas(base, (EncodedDetails) base.decoder());
            }
        }
        return messages;
    }

    private void readSlice() {
        BatchSlice slice = SLICES.get();
        try {
            slice.wrap(record);
            readMessages(slice);
        } catch (RuntimeException unreadable) { // the codecs throw various unchecked exceptions
            throw new UnavailableException(
                    "a batch of " + topic + " cannot be read: " + unreadable.getMessage(), unreadable);
        } finally {
            if (slice.isOversized()) {
                SLICES.remove();
            }
        }
    }

    /** Copies each message's fields, so that a message that the application keeps does not retain its batch. */
    private void readMessages(BatchSlice batch) {
        EncodedDetails shared = records.detailsOfBatch(record);
        Partition partition = records.partition(topic, shared.queueId());
        long baseOffset = record.queueOffset();
        long storeMs = record.storeTimestamp();
        EncodedDetails onlyId = null;
        messages.ensureCapacity(messages.size() + batch.remainingCount());
        while (batch.next()) {
            long position = shared.position() + batch.index();
            Supplier<StoredMessage.Details> details;
            if (batch.hasOnlyId()) {
                onlyId = onlyId == null ? shared.with(position, batch.properties()) : onlyId;
                details = new IdDetails(onlyId, position, batch.idNumber());
            } else {
                details = shared.with(position, batch.properties());
            }
            readTimes(batch.bornTimestamp(), storeMs);
            messages.add(new StoredMessage(
                    partition, baseOffset + batch.index(), batch.body(), 1, sentAt, storedAt, details));
        }
    }

    private boolean isAtDelta() {
        return at < view.capacity() && RecordBatchLayout.isDelta(view, at);
    }

    private void readDeltas(StoredMessage base, EncodedDetails details) {
        long basePosition = record.position();
        long basePrepared = record.preparedTransactionOffset();
        long baseBornMs = record.bornTimestamp();
        long baseStoreMs = record.storeTimestamp();
        int bornHostBytes = MessageRecordLayout.bornHostBytes(record.sysFlag());
        do {
            if (!delta.parse(view, at, view.capacity()) || !delta.fits(bornHostBytes, details.properties().length)) {
                throw new UnavailableException("a message of " + topic + " is corrupt: the record at byte " + at
                        + " of " + view.capacity() + " does not fit its batch or the response");
            }
            readTimes(baseBornMs + delta.bornTimeDelta(), baseStoreMs + delta.storeTimeDelta());
            long position = OffsetMessageId.positionOf(
                    details.sysFlag(),
                    basePosition + delta.positionDelta(),
                    basePrepared + delta.preparedPositionDelta());
            messages.add(message(base, details, position));
            at = delta.endIndex();
        } while (isAtDelta());
    }

    private StoredMessage message(StoredMessage base, EncodedDetails details, long position) {
        byte[] body = new byte[delta.bodyLength()];
        view.getBytes(delta.bodyIndex(), body);
        byte[] own = null;
        if (delta.ownLength() > Long.BYTES) {
            own = new byte[delta.ownLength()];
            view.getBytes(delta.ownIndex(), own);
        }
        return new StoredMessage(
                base.partition(),
                base.offset() + delta.offsetDelta(),
                body,
                base.attempt(),
                sentAt,
                storedAt,
                new SharedDetails(
                        details,
                        position,
                        (char) delta.prefixLength(),
                        (char) delta.ownLength(),
                        (char) delta.suffixLength(),
                        own,
                        view.getLong(delta.bodyIndex() - Long.BYTES, BIG_ENDIAN)));
    }

    private void readTimes(long bornMs, long storeMs) {
        if (bornMs != sentMs || storeMs != storedMs) {
            sentMs = bornMs;
            storedMs = storeMs;
            sentAt = Instant.ofEpochMilli(bornMs);
            storedAt = Instant.ofEpochMilli(storeMs);
        }
    }
}
