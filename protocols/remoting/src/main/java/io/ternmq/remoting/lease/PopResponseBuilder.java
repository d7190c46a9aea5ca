package io.ternmq.remoting.lease;

import io.ternmq.node.messaging.Receive;
import io.ternmq.protocol.message.DeltaRecord;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.MessageRecordLayout;
import io.ternmq.protocol.message.RecordBatchWriter;
import io.ternmq.protocol.receive.DeliveryMode;
import io.ternmq.protocol.receive.LeasedMessageSink;
import io.ternmq.protocol.receive.Ordering;
import io.ternmq.protocol.receive.ReceiveCollector;
import io.ternmq.protocol.receive.ReceiveOutcome;
import io.ternmq.protocol.remoting.RemotingFrameEncoder;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.context.RecordBuffer;
import java.nio.ByteBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Builds a POP response. Records are sent as stored, except that the redelivery count is updated and retry topic
 * messages are rewritten. TernMQ's client may get the records that are unchanged as batches.
 */
final class PopResponseBuilder implements ReceiveCollector {
    /** A placeholder for the id of RocketMQ's internal revive queue. */
    private static final int REVIVE_QUEUE_UNORDERED = 0;
    /** The revive queue id that signals ordered consumption to clients. */
    private static final int REVIVE_QUEUE_ORDERED = 999;

    private final Exchange exchange;
    private final Receive pop;
    private final RetryRecordRewriter retryRewriter;
    private final boolean isBulk;
    private final boolean isBatched;
    private final int codecs;
    private @Nullable RecordBuffer records;
    private @Nullable PopOffsetFields offsetFields;
    private long popTimeMs;

    /** The total size of the full records. Rate limits and statistics use this size. */
    private long recordBytes;

    PopResponseBuilder(
            Exchange exchange, Receive pop, String brokerName, boolean isBulk, boolean isBatched, int codecs) {
        this.codecs = codecs;
        this.isBatched = isBatched;
        this.isBulk = isBulk;
        this.exchange = exchange;
        this.pop = pop;
        this.retryRewriter = new RetryRecordRewriter(pop, brokerName);
    }

    @Override
    public void setPopTime(long newPopTimeMs) {
        popTimeMs = newPopTimeMs;
    }

    @Override
    public LeasedMessageSink begin(int bytesExpected, boolean isQuick) {
        discard();
        // All leased records must fit in the response. Any left out would be released, and newer messages could
        // overtake them.
        int bytesMax = Math.max(bytesExpected, RecordBuffer.BYTES_MAX);
        RecordBuffer buffer =
                new RecordBuffer(exchange, bytesExpected, isBatched ? new RecordBatchWriter() : null, bytesMax);
        buffer.setCodecs(codecs);
        recordBytes = 0;
        PopOffsetFields fields = new PopOffsetFields(!isBulk);
        records = buffer;
        offsetFields = fields;
        return new Sink(buffer, fields);
    }

    private final class Sink implements LeasedMessageSink {
        private final RecordBuffer buffer;
        private final PopOffsetFields fields;

        Sink(RecordBuffer buffer, PopOffsetFields fields) {
            this.buffer = buffer;
            this.fields = fields;
        }

        @Override
        public Result accept(MessageRecord record, Entry lease) {
            Result result = write(buffer, record, lease);
            if (result == Result.TAKEN) {
                fields.add(lease);
            }
            return result;
        }

        @Override
        public void beginBatch() {
            buffer.beginBatch();
        }

        @Override
        public boolean tryCopy(DeltaRecord delta, long basePosition, Entry lease) {
            boolean isCopied = buffer.tryCopy(delta, basePosition, lease.length(), lease.offset());
            if (isCopied) {
                recordBytes += lease.length();
                fields.add(lease);
            }
            return isCopied;
        }

        @Override
        public boolean takesBatches() {
            return buffer.takesBatches();
        }

        @Override
        public @Nullable ByteBuffer spaceForBatch(int bytes) {
            return buffer.spaceForBatch(bytes);
        }

        @Override
        public boolean tryCopyBatch(MessageRecord batch, Entry first, int count) {
            boolean isCopied = buffer.tryCopyBatch(batch, first.offset(), count);
            if (isCopied) {
                recordBytes += (long) count * first.length();
                fields.add(first); // a bulk response lists only the first offset of each queue
            }
            return isCopied;
        }
    }

    static int reviveQueueId(Receive pop) {
        return pop.isOrdered() ? REVIVE_QUEUE_ORDERED : REVIVE_QUEUE_UNORDERED;
    }

    private LeasedMessageSink.Result write(RecordBuffer into, MessageRecord record, LeasedMessageSink.Entry lease) {
        if (!lease.topic().equals(pop.topic())) {
            UnsafeBuffer copy =
                    retryRewriter.copy(record, popTimeMs, lease.queueId(), lease.offset(), lease.reconsumeTimes());
            return copy == null
                    ? LeasedMessageSink.Result.UNFIT
                    : counted(into.acceptInFull(copy, 0, copy.capacity(), lease.offset()), copy.capacity());
        }
        if (lease.reconsumeTimes() == record.reconsumeTimes()) {
            return counted(into.accept(record.buffer(), lease.index(), lease.length(), lease.offset()), lease.length());
        }
        boolean isAccepted = into.acceptInFull(record.buffer(), lease.index(), lease.length(), lease.offset());
        if (isAccepted) {
            into.setInt(MessageRecordLayout.reconsumeTimes(record.sysFlag()), lease.reconsumeTimes());
        }
        return counted(isAccepted, lease.length());
    }

    private LeasedMessageSink.Result counted(boolean isAccepted, int length) {
        if (!isAccepted) {
            return LeasedMessageSink.Result.FULL;
        }
        recordBytes += length;
        return LeasedMessageSink.Result.TAKEN;
    }

    @Override
    public long bytes() {
        return records == null ? 0 : recordBytes;
    }

    @Override
    public void discard() {
        if (records != null) {
            records.buffer().release();
            records = null;
        }
    }

    /** Sends the response. Clients require popTime, invisibleTime, reviveQid and restNum even if it has no messages. */
    @Override
    public void onSuccess(ReceiveOutcome end) {
        RemotingFrameEncoder response = exchange.begin(code(end.kind()), null)
                .field("popTime", end.popTimeMs())
                .field("invisibleTime", pop.leaseMs())
                .field("reviveQid", reviveQueueId(pop))
                .field("restNum", end.restCount());
        if (records == null || offsetFields == null) {
            exchange.end();
            return;
        }
        response.field("startOffsetInfo", offsetFields.starts());
        if (isBulk) {
            response.field("hasRetries", Boolean.toString(offsetFields.hasRetries()));

            response.field(DeliveryMode.KEYS_FIELD, Boolean.toString(end.mode().ordering() != Ordering.NONE));
            if (end.mode().isFair()) {
                response.field(DeliveryMode.FAIR_FIELD, end.mode().fairHeader());
            }
            if (end.mode().limitsConcurrency()) {
                response.field(DeliveryMode.CONCURRENCY_FIELD, "true");
            }
            if (end.mode().hasRates()) {
                response.field(DeliveryMode.RATES_FIELD, "true");
            }
            if (!offsetFields.expiries().isEmpty()) {
                response.field("expiredInfo", offsetFields.expiries());
            }
        } else {
            response.field("msgOffsetInfo", offsetFields.offsets());
        }
        if (pop.isOrdered() && !offsetFields.counts().isEmpty()) {
            response.field("orderCountInfo", offsetFields.counts());
        }
        exchange.end(records.finish());
    }

    @Override
    public void onRejected(RejectedException rejection) {
        exchange.reject(rejection);
    }

    @Override
    public void onUnknown(String detail) {
        exchange.respond(ResponseCode.SYSTEM_ERROR, detail);
    }

    private int code(ReceiveOutcome.Kind kind) {
        return switch (kind) {
            case FOUND -> ResponseCode.SUCCESS;
            case NOTHING -> pop.waitMs() == 0 ? ResponseCode.PULL_NOT_FOUND : ResponseCode.POLLING_TIMEOUT;
            case TOO_MANY_WAIT -> ResponseCode.POLLING_FULL;
        };
    }
}
