package io.ternmq.bench.engine;

import io.ternmq.log.CommitLog;
import io.ternmq.log.LogSettings;
import io.ternmq.log.LogState;
import io.ternmq.log.fault.LogListener;
import io.ternmq.log.storage.DiskDirectory;
import io.ternmq.log.storage.SliceInput;
import io.ternmq.log.storage.SliceOutput;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.message.MessageFields;
import io.ternmq.protocol.message.MessageRecordEncoder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.function.LongToIntFunction;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Writes a log the way a shard does with asynchronous flush. It encodes each message and appends it with one key,
 * writes and publishes each batch, and fsyncs in the background. Single-threaded.
 */
final class AppendingLog implements AutoCloseable {
    private static final int BATCH_COUNT = 64;
    private static final long FSYNC_EVERY_BYTES = 64L << 20;
    private static final int RECORD_BYTES_MAX = 64 << 10;
    private static final long KEY_SPREAD = 0x9E37_79B9_7F4A_7C15L;

    private final CommitLog log;
    private final MessageRecordEncoder encoder = new MessageRecordEncoder();
    private final MessageFields fields = new MessageFields();
    private final UnsafeBuffer record = new UnsafeBuffer(new byte[RECORD_BYTES_MAX]);
    private final long[] keys = new long[1];
    private long messageCount;
    private long flushedPosition;

    private AppendingLog(CommitLog log, int bodyBytes) {
        this.log = log;
        byte[] body = new byte[bodyBytes];
        new SplittableRandom(bodyBytes).nextBytes(body);
        HostAddress host = HostAddress.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 10_911));
        fields.bornHost(host).storeHost(host);
        fields.topic("bench".getBytes(StandardCharsets.US_ASCII)).body(new UnsafeBuffer(body), 0, bodyBytes);
    }

    static AppendingLog open(Path directory, int bodyBytes) throws IOException {
        CommitLog log = CommitLog.open(
                DiskDirectory.open(directory),
                LogSettings.defaults(),
                new NoState(),
                SystemEpochClock.INSTANCE,
                LogListener.NO_OP);
        return new AppendingLog(log, bodyBytes);
    }

    /**
     * Appends {@code count} messages. {@code queueOf} maps the sequence number of each message to the queue that
     * receives it.
     */
    void append(long count, LongToIntFunction queueOf) {
        long end = messageCount + count;
        while (messageCount < end) {
            log.beginBatch(System.currentTimeMillis());
            long batchEnd = Math.min(end, messageCount + BATCH_COUNT);
            for (; messageCount < batchEnd; messageCount++) {
                appendOne(queueOf.applyAsInt(messageCount));
            }
            long position = log.write();
            log.publish(position);
            log.workOnCheckpoint(System.currentTimeMillis());
            if (position - flushedPosition > FSYNC_EVERY_BYTES) {
                log.fsyncInBackground();
                flushedPosition = position;
            }
        }
    }

    private void appendOne(int queueNo) {
        int length = encoder.encode(fields, record, 0);
        // The key is never 0, and the values are as scattered as the keys of real messages.
        keys[0] = (messageCount + 1) * KEY_SPREAD;
        log.beginCommand();
        log.appendMessage(record, 0, length, queueNo, 0, keys, 1);
        log.endCommand();
    }

    void fsync() {
        log.fsync();
    }

    long endPosition() {
        return log.endPosition();
    }

    @Override
    public void close() throws IOException {
        log.close();
    }

    /** A log state without control records. */
    private static final class NoState implements LogState {
        @Override
        public void apply(int kind, DirectBuffer buffer, int index, int length, long position, long timeMs) {
            throw new IllegalStateException("control record of kind " + kind);
        }

        @Override
        public int sliceCount() {
            return 0;
        }

        @Override
        public void writeSlice(int slice, SliceOutput out) {
            throw new IllegalStateException("slice " + slice);
        }

        @Override
        public void restoreSlice(int slice, SliceInput in, long stamp) {
            throw new IllegalStateException("slice " + slice);
        }
    }
}
