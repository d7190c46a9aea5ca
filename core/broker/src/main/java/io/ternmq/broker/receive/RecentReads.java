package io.ternmq.broker.receive;

import io.ternmq.log.LogReader;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.index.IndexEntries;

/**
 * Tells whether a read can be served from memory, and hence on an event loop, and estimates how large it will be.
 * Thread-safe: each event loop has separate state.
 */
final class RecentReads {
    /** The assumed record size when none is known. */
    private static final int RECORD_BYTES = 512;

    private static final int COUNT_MAX = 1 << 16;

    private final LogReader reader;

    @SuppressWarnings("ThreadLocalUsage") // one per event loop
    private final ThreadLocal<Buffers> buffers =
            ThreadLocal.withInitial(() -> new Buffers(ReadScratch.forEventLoop(), new IndexEntries(1)));

    /** Must not refer to the shard, because an event loop outlives each leadership. */
    private record Buffers(ReadScratch scratch, IndexEntries first) {}

    RecentReads(LogReader reader) {
        this.reader = reader;
    }

    Loop current() {
        return new Loop(buffers.get());
    }

    /** The read buffers of one event loop. */
    final class Loop {
        private final ReadScratch scratch;
        private final IndexEntries first;

        private Loop(Buffers own) {
            scratch = own.scratch;
            first = own.first;
        }

        ReadScratch scratch() {
            return scratch;
        }

        /** Returns whether a read at this offset needs no disk. */
        boolean isInMemory(int queueNo, long offset) {
            return reader.isInMemory(queueNo, offset, first);
        }

        /** Estimates the size of {@code count} records from the record that {@link #isInMemory} looked up last. */
        int expectedBytes(long count) {
            int recordBytes = first.count() == 0 || first.isHole(0)
                    ? RECORD_BYTES
                    : first.isBatched(0) ? first.retainedBytes(0) : first.size(0);
            return (int) Math.min(Integer.MAX_VALUE, Math.min(count, COUNT_MAX) * recordBytes);
        }
    }
}
