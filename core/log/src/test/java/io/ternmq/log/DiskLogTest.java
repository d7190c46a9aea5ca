package io.ternmq.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.hamcrest.Matchers.notNullValue;

import io.ternmq.log.fault.LogFailedException;
import io.ternmq.log.fault.LogListener;
import io.ternmq.log.storage.DirectoryLockedException;
import io.ternmq.log.storage.DiskDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.agrona.concurrent.SystemEpochClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** On the real disk, with the log's own thread at work. */
class DiskLogTest {
    private static final int COUNT = 20_000;

    private final TestRecords records = new TestRecords();
    private final LogSettings settings = LogSettings.defaults()
            .withSizes(1024 * 1024, 256 * 1024, 16 * 1024)
            .withCheckpoint(new LogSettings.CheckpointInterval(512 * 1024, 60_000))
            .withSpace(new LogSettings.RetentionPolicy(60_000, Long.MAX_VALUE), 0);

    @TempDir
    Path folder;

    private CommitLog open() throws IOException {
        return open(LogListener.NO_OP);
    }

    private CommitLog open(LogListener listener) throws IOException {
        return CommitLog.open(
                DiskDirectory.open(folder), settings, new TestState(), SystemEpochClock.INSTANCE, listener);
    }

    private void write(CommitLog log, int from, int to) {
        for (int i = from; i < to; i += 10) {
            log.beginBatch(SystemEpochClock.INSTANCE.time());
            for (int j = i; j < i + 10; j++) {
                log.beginCommand();
                records.make(j, 100);
                log.appendMessage(records.buffer(), 0, records.length(), j % 4, 0, new long[] {j + 1}, 1);
                log.endCommand();
            }
            long end = log.write();
            log.publish(end);
            log.workOnCheckpoint(SystemEpochClock.INSTANCE.time());
        }
    }

    private static int count(CommitLog log) {
        int[] count = new int[1];
        try (ReadScratch scratch = new ReadScratch()) {
            for (int queueNo = 0; queueNo < 4; queueNo++) {
                int queue = queueNo;
                log.reader()
                        .read(
                                queueNo,
                                0,
                                new ReadLimits(COUNT, Integer.MAX_VALUE, COUNT),
                                TagFilter.ALL,
                                (buffer, index, length, offset) -> {
                                    long number = TestRecords.number(buffer, index, length);
                                    assertThat(number).isEqualTo(offset * 4 + queue);
                                    return ++count[0] > 0;
                                },
                                scratch);
            }
        }
        return count[0];
    }

    @Test
    void keepsEverythingOverCleanStopsWhileTheThreadFillsForcesAndWritesCheckpoints() throws IOException {
        try (CommitLog log = open()) {
            write(log, 0, COUNT / 2);
            log.fsyncInBackground();
            long end = log.endPosition();
            await().atMost(Duration.ofSeconds(25)).until(() -> log.durablePosition() >= end);
        }
        try (CommitLog log = open()) {
            assertThat(count(log)).isEqualTo(COUNT / 2);
            assertThat(log.recoveryReport().checkpointPosition()).isPositive();
            write(log, COUNT / 2, COUNT);
            log.fsync();
            assertThat(log.checkpointNow(SystemEpochClock.INSTANCE.time())).isTrue();
        }
        try (CommitLog log = open()) {
            assertThat(log.recoveryReport().replayedBytes()).isZero();
            assertThat(count(log)).isEqualTo(COUNT);
            assertThat(log.corruptionCount()).isZero();
        }
    }

    @Test
    void namesTheProcessThatHasTheFolder() throws IOException {
        try (CommitLog log = open()) {
            assertThat(log.endPosition()).isZero();
            assertThatThrownBy(this::open)
                    .isInstanceOf(DirectoryLockedException.class)
                    .hasMessageContaining(Long.toString(ProcessHandle.current().pid()));
        }
    }

    @Test
    void stopsWhenItsDirectoryIsRemoved() throws IOException {
        AtomicReference<Throwable> told = new AtomicReference<>();
        LogListener listener = new LogListener() {
            @Override
            public void onFailure(Throwable cause) {
                told.set(cause);
            }
        };
        try (CommitLog log = open(listener)) {
            write(log, 0, COUNT);
            Path aside = folder.resolveSibling(folder.getFileName() + "-aside");
            Files.move(folder, aside);
            await().atMost(Duration.ofSeconds(25)).untilAtomic(told, notNullValue());
            Files.move(aside, folder);
            // Either the periodic check or a pending fsync notices it first.
            assertThat(told.get()).hasMessageContaining(folder.toString());
            assertThatThrownBy(() -> write(log, 0, 10)).isInstanceOf(LogFailedException.class);
            assertThat(count(log)).isEqualTo(COUNT);
        }
        try (CommitLog log = open()) {
            assertThat(count(log)).isEqualTo(COUNT);
        }
    }
}
