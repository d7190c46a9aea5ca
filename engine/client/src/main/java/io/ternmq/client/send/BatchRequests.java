package io.ternmq.client.send;

import io.netty.buffer.ByteBuf;
import io.ternmq.client.message.BatchCodecs;
import io.ternmq.client.wire.RequestWriter;
import io.ternmq.client.wire.ServerConnection;
import io.ternmq.protocol.batch.BatchCompression;
import io.ternmq.protocol.batch.ClientBatchWriter;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.SendRequest;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicIntegerArray;

/**
 * Writes a batch as one record batch if the server and the messages allow it, and otherwise in RocketMQ's format. The
 * choice is made when the request is written, since only then is the server known. Thread-safe.
 */
final class BatchRequests {
    /** Fewer messages take no more space as single records. */
    private static final int COUNT_MIN = 8;

    /** Limits the time for which a batch occupies the event loop, and the buffer that the loop keeps. */
    private static final int BYTES_MAX = 1 << 20;

    private static final int COMPRESSED_BYTES_MIN = 2 << 10;
    private static final double COMPRESSED_SHARE_MAX = 0.875;

    /** After a batch that did not shrink, this many of its topic are sent without trying. */
    private static final int SKIPPED_BATCHES = 64;

    private static final int TOPIC_SLOTS = 256;
    private static final ThreadLocal<ClientBatchWriter> WRITERS = ThreadLocal.withInitial(ClientBatchWriter::new);

    private final SendContext context;
    private final int codec;

    /** By the hash of the topic. A collision costs only some compression. */
    private final AtomicIntegerArray skipsLeft = new AtomicIntegerArray(TOPIC_SLOTS);

    BatchRequests(SendContext context, int codec) {
        this.context = context;
        this.codec = codec;
    }

    SendContext context() {
        return context;
    }

    void write(RequestWriter out, ServerConnection connection, WireMessage first, BatchBodyWriter messages) {
        RequestWriter request = SendFields.writeBatch(out, RequestCode.SEND_BATCH_MESSAGE, context, first);
        if (messages.hasBornTimes()) {
            request.field(SendRequest.BORN_TIMES, "true").end(messages);
        } else if (connection.batchCodecs() != 0
                && first.sysFlag() == 0
                && messages.count() >= COUNT_MIN
                && messages.length() <= BYTES_MAX
                && messages.tryCopyTo(WRITERS.get())) {
            request.field(ClientBatchWriter.FIELD, "true")
                    .end(compressed(WRITERS.get(), first, connection.batchCodecs()));
        } else {
            request.end(messages);
        }
    }

    static void onResponse(ServerConnection connection, RemotingFrame response) {
        connection.setBatchCodecs(response.getInt(BatchCompression.FIELD, 0));
    }

    private RequestWriter.Body compressed(ClientBatchWriter batch, WireMessage first, int serverCodecs) {
        ByteBuffer records = batch.records();
        int slot = Math.floorMod(first.partition().topic().hashCode(), TOPIC_SLOTS);
        if (codec != BatchCompression.NONE
                && BatchCompression.includes(serverCodecs, codec)
                && records.limit() >= COMPRESSED_BYTES_MIN
                && skipsLeft.getAndUpdate(slot, left -> Math.max(0, left - 1)) == 0) {
            ByteBuffer data = BatchCodecs.compress(codec, records);
            if (data.limit() <= records.limit() * COMPRESSED_SHARE_MAX) {
                return new RecordBatchBody(batch, data, codec, first.bornMs());
            }
            skipsLeft.set(slot, SKIPPED_BATCHES);
        }
        return new RecordBatchBody(batch, records, BatchCompression.NONE, first.bornMs());
    }

    private record RecordBatchBody(ClientBatchWriter batch, ByteBuffer data, int codec, long bornMs)
            implements RequestWriter.Body {
        @Override
        public int length() {
            return batch.length(data);
        }

        @Override
        public void writeTo(ByteBuf out) {
            batch.write(data, codec, bornMs, out.ensureWritable(length()).nioBuffer(out.writerIndex(), length()));
            out.writerIndex(out.writerIndex() + length());
        }
    }
}
