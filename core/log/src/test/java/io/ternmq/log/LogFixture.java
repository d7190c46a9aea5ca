package io.ternmq.log;

import static java.nio.ByteOrder.BIG_ENDIAN;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.fault.LogListener;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.protocol.upgrade.FeatureLevel;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.CachedEpochClock;
import org.agrona.concurrent.UnsafeBuffer;

/** A log on a {@link FaultyDisk}, with a manual clock and background work that runs only on request. */
public final class LogFixture {
    private static final long LOG_ID = 4711;
    private static final long BEGIN_MS = 1_700_000_000_000L;

    public final FaultyDisk disk;
    public final CachedEpochClock clock = new CachedEpochClock();
    public final List<String> reports = new ArrayList<>();
    public final List<String> rebuildReasons = new ArrayList<>();
    public final TestRecords records = new TestRecords();
    private final UnsafeBuffer payload = new UnsafeBuffer(new byte[Long.BYTES]);
    private final ReadScratch scratch = new ReadScratch();
    private final LogListener listener = new LogListener() {
        @Override
        public void onCorruption(long position, long bytes, String reason) {
            reports.add("damaged " + position + "+" + bytes + ": " + reason);
        }

        @Override
        public void onIndexRebuild(String reason) {
            rebuildReasons.add(reason);
        }

        @Override
        public void onSegmentDeleted(String name) {
            reports.add("deleted " + name);
        }

        @Override
        public void onSegmentDeletionFailed(String name, Throwable cause) {
            reports.add("not deleted " + name);
        }

        @Override
        public void onCheckpointFailed(Throwable cause) {
            reports.add("checkpoint failed: " + cause);
        }

        @Override
        public void onFailure(Throwable cause) {
            failed = true;
        }

        @Override
        public void onDiskFull(boolean full) {
            reports.add("full " + full);
        }
    };
    public LogSettings settings = LogSettings.defaults()
            .withoutBackgroundThread(LOG_ID)
            .withSizes(16 * 1024, 8 * 1024, 2 * 1024)
            .withSpace(new LogSettings.RetentionPolicy(60_000, Long.MAX_VALUE), 0)
            .withScrub(0)
            .withKeyRunEntries(255);
    public FeatureLevel level = FeatureLevel.OLDEST;
    public TestState state = new TestState();
    public CommitLog log;
    public boolean failed;

    public LogFixture(long seed) {
        disk = new FaultyDisk(seed);
        clock.update(BEGIN_MS);
    }

    public LogFixture open() {
        state = new TestState();
        state.level = level;
        failed = false;
        try {
            log = CommitLog.open(disk.root(), settings, state, clock, listener);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        return this;
    }

    public LogFixture close() {
        try {
            log.close();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        disk.kill();
        return this;
    }

    public LogFixture kill() {
        disk.kill();
        return this;
    }

    public LogFixture crash() {
        disk.crash();
        return this;
    }

    /** Appends, fsyncs and publishes one message. */
    public long send(int queueNo, long number) {
        return send(queueNo, number, Long.BYTES);
    }

    public long send(int queueNo, long number, int bodyBytes) {
        log.beginBatch(clock.time());
        log.beginCommand();
        long position = append(queueNo, number, bodyBytes);
        log.endCommand();
        commit();
        return position;
    }

    public long append(int queueNo, long number, int bodyBytes) {
        records.make(number, bodyBytes);
        return log.appendMessage(records.buffer(), 0, records.length(), queueNo, (int) number, new long[] {number}, 1);
    }

    /** Copies messages of a queue to the end of the log, so that retention may delete the originals. */
    void move(int queueNo, long... offsets) {
        log.beginBatch(clock.time());
        for (long offset : offsets) {
            log.beginCommand();
            moveOne(queueNo, offset);
            log.endCommand();
        }
        commit();
        log.workOnCheckpoint(clock.time());
        assertThat(log.movesSettled()).isTrue();
    }

    private void moveOne(int queueNo, long offset) {
        ReadLimits one = new ReadLimits(1, 1, 1);
        ReadResult result = log.reader()
                .read(
                        queueNo,
                        offset,
                        one,
                        TagFilter.ALL,
                        (buffer, index, length, at) -> {
                            long number = TestRecords.number(buffer, index, length);
                            log.appendMoved(buffer, index, length, queueNo, (int) number, number);
                            return true;
                        },
                        scratch);
        assertThat(result.count()).isEqualTo(1);
    }

    public void control(long value) {
        log.beginBatch(clock.time());
        log.beginCommand();
        var _ = appendControl(TestState.KIND, value);
        log.endCommand();
        commit();
    }

    long appendControl(int kind, long value) {
        payload.putLong(0, value, BIG_ENDIAN);
        long position = log.appendControl(kind, payload, 0, Long.BYTES);
        if (kind == TestState.KIND) {
            state.add(value);
        } else {
            log.trim(value);
        }
        return position;
    }

    /** Returns the position up to which retention may delete now, if no data must be kept. */
    public long retentionPosition() {
        return log.retentionPosition(timeMs -> clock.time() - timeMs, Long.MAX_VALUE);
    }

    public void trim(long position) {
        log.beginBatch(clock.time());
        log.beginCommand();
        var _ = appendControl(TestState.TRIM_KIND, position);
        log.endCommand();
        commit();
    }

    public void commit() {
        long end = log.write();
        log.fsync();
        log.publish(end);
    }

    public void maintain() {
        for (int i = 0; i < 100 && log.maintain(); i++) {
            clock.advance(1);
        }
    }

    public boolean checkpoint() {
        return log.checkpointNow(clock.time());
    }

    /** Returns the numbers of the queue's messages in order, without the corrupt ones. */
    public List<Long> messages(int queueNo) {
        List<Long> numbers = new ArrayList<>();
        long offset = log.queues().minOffset(queueNo);
        ReadResult result;
        do {
            result = log.reader()
                    .read(
                            queueNo,
                            offset,
                            new ReadLimits(7, 64 * 1024, 100),
                            TagFilter.ALL,
                            (buffer, index, length, at) -> numbers.add(TestRecords.number(buffer, index, length)),
                            scratch);
            offset = result.nextOffset();
        } while (result.end() == ReadResult.End.LIMIT);
        return numbers;
    }
}
