package io.ternmq.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.log.fault.LogFailedException;
import io.ternmq.log.fault.LogListener;
import io.ternmq.log.segment.Segment;
import io.ternmq.log.storage.DirectoryLockedException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.agrona.collections.LongArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CommitLogTest {
    private final LogFixture fixture = new LogFixture(1).open();

    @Test
    void readsWhatWasSentInTheOrderOfEachQueue() {
        fixture.send(0, 1);
        fixture.send(1, 2);
        fixture.send(0, 3);
        assertThat(fixture.messages(0)).containsExactly(1L, 3L);
        assertThat(fixture.messages(1)).containsExactly(2L);
    }

    @Test
    void showsNothingBeforeItIsPublished() {
        fixture.log.beginBatch(fixture.clock.time());
        fixture.log.beginCommand();
        fixture.append(0, 1, 8);
        fixture.log.endCommand();
        long end = fixture.log.write();
        assertThat(fixture.messages(0)).isEmpty();
        fixture.log.fsync();
        fixture.log.publish(end);
        assertThat(fixture.messages(0)).containsExactly(1L);
    }

    @Test
    void isClosedOnceItsVisitorsHaveGone() throws Exception {
        fixture.send(0, 1);
        CommitLog log = fixture.log;
        var closing = new Thread(fixture::close);
        List<Long> seen = new ArrayList<>();
        boolean isOpen = log.readIfOpen(visited -> {
            closing.start();
            while (closing.getState() != Thread.State.WAITING) {
                Thread.onSpinWait();
            }
            seen.add(visited.queues().maxOffset(0));
        });
        closing.join();
        assertThat(isOpen).isTrue();
        assertThat(seen).containsExactly(1L);
        assertThat(log.readIfOpen(visited -> seen.clear())).isFalse();
        assertThat(seen).isNotEmpty();
    }

    @Test
    void hasEverythingForcedAfterAKill() {
        sendMany(100);
        fixture.control(5);
        fixture.kill().open();
        assertThat(fixture.messages(0)).isEqualTo(numbers(100));
        assertThat(fixture.state.values()).containsExactly(5L);
        assertThat(fixture.log.recoveryReport().replayedBytes()).isEqualTo(fixture.log.committedPosition());
    }

    @Test
    void replaysOnlyEntriesAfterTheCheckpoint() {
        sendMany(100);
        fixture.control(5);
        assertThat(fixture.checkpoint()).isTrue();
        long position = fixture.log.endPosition();
        fixture.send(0, 100);
        fixture.control(6);
        fixture.kill().open();
        assertThat(fixture.log.recoveryReport().checkpointPosition()).isEqualTo(position);
        assertThat(fixture.log.recoveryReport().indexRebuilt()).isFalse();
        assertThat(fixture.messages(0)).isEqualTo(numbers(101));
        assertThat(fixture.state.values()).containsExactly(5L, 6L);
    }

    @Test
    void rebuildsAnIndexWhoseFilesAreGone() {
        sendMany(100);
        fixture.checkpoint();
        fixture.send(0, 100);
        fixture.close();
        fixture.disk.paths().stream().filter(path -> path.startsWith("index/")).forEach(fixture.disk::lose);
        fixture.open();
        assertThat(fixture.log.recoveryReport().indexRebuilt()).isTrue();
        assertThat(fixture.rebuildReasons).singleElement().asString().contains("their files are missing");
        assertThat(fixture.messages(0)).isEqualTo(numbers(101));
    }

    @Test
    void aCheckpointFollowsARebuildAtOnce() {
        sendMany(100);
        fixture.checkpoint();
        fixture.close();
        keyRuns().forEach(fixture.disk::lose);
        fixture.open();
        assertThat(fixture.rebuildReasons).singleElement().asString().contains("keys: runs end at -1");

        workInBackground();

        assertThat(fixture.crash().open().log.recoveryReport().indexRebuilt()).isFalse();
        assertThat(fixture.messages(0)).isEqualTo(numbers(100));
    }

    @Test
    void theKeysOfDeletedSegmentsStayWhileACheckpointNeedsThem() {
        sendMany(600);
        fixture.checkpoint();
        long position =
                fixture.log.segments().get(fixture.log.segments().size() - 1).begin();
        fixture.send(0, 600);
        fixture.checkpoint();
        String oldest = keyRuns().get(0);
        fixture.trim(position);
        fixture.maintain();

        assertThat(fixture.kill().open().log.recoveryReport().indexRebuilt()).isFalse();

        workInBackground();
        for (int i = 1; i <= 2; i++) {
            assertThat(keyRuns()).contains(oldest);
            fixture.send(0, 600 + i);
            fixture.clock.advance(5_000);
            workInBackground();
        }
        assertThat(keyRuns()).doesNotContain(oldest);
        assertThat(fixture.crash().open().log.recoveryReport().indexRebuilt()).isFalse();
    }

    @Test
    void aFailedCheckpointIsRepeatedBeforeTheNextIsDue() {
        fixture.settings = fixture.settings.withCheckpoint(new LogSettings.CheckpointInterval(4_096, 600_000));
        fixture.close().open();
        sendMany(100);
        fixture.maintain();
        fixture.disk.capacity(fixture.disk.usedBytes());
        workInBackground();
        assertThat(fixture.reports).anyMatch(report -> report.startsWith("checkpoint failed"));

        fixture.disk.capacity(Long.MAX_VALUE / 2);
        fixture.clock.advance(30_000);
        workInBackground();

        assertThat(fixture.crash().open().log.recoveryReport().replayedBytes()).isZero();
    }

    /** The 19th entry spans two sectors, so recovery treats it as torn until the replay has ended. */
    @ParameterizedTest
    @ValueSource(ints = {0, 18})
    void aCorruptIndexEntryIsRebuiltWithAllKeys(int slot) throws IOException {
        sendMany(100);
        fixture.checkpoint();
        fixture.send(0, 100);
        fixture.kill();
        fixture.disk.flipBit("index/blocks-256-0000", 72 + slot * 24, 1);

        fixture.open();

        assertThat(fixture.rebuildReasons).singleElement().asString().contains("is corrupt");
        assertThat(fixture.messages(0)).isEqualTo(numbers(101));
        for (long key : new long[] {0, 100}) {
            assertThat(fixture.log.keys().find(key, 0, Long.MAX_VALUE, 10, new LongArrayList()))
                    .isOne();
        }
    }

    private void workInBackground() {
        do {
            var _ = fixture.log.workOnCheckpoint(fixture.clock.time());
            fixture.maintain();
        } while (fixture.log.isCheckpointing());
    }

    private List<String> keyRuns() {
        return fixture.disk.paths().stream()
                .filter(path -> path.startsWith("index/keys-"))
                .toList();
    }

    @Test
    void rollsSegmentsAndReadsAcrossThem() {
        for (long i = 0; i < 100; i++) {
            fixture.send(0, i, 1000);
            fixture.maintain();
        }
        assertThat(segmentPaths()).hasSizeGreaterThan(5);
        assertThat(fixture.messages(0)).isEqualTo(numbers(100));
        fixture.kill().open();
        assertThat(fixture.messages(0)).isEqualTo(numbers(100));
    }

    @Test
    void deletesOldSegmentsOnlyBehindTwoCheckpoints() {
        for (long i = 0; i < 60; i++) {
            fixture.send(0, i, 1000);
        }
        fixture.checkpoint();
        fixture.clock.advance(61_000);
        assertThat(fixture.retentionPosition()).isZero();
        fixture.send(0, 60, 1000);
        fixture.checkpoint();
        fixture.clock.advance(61_000);
        long position = fixture.retentionPosition();
        assertThat(position).isPositive();
        fixture.trim(position);
        fixture.maintain();
        assertThat(segmentPaths().get(0)).isEqualTo("log/" + Segment.name(position));
        assertThat(fixture.log.startPosition()).isEqualTo(position);
        List<Long> left = fixture.messages(0);
        assertThat(left).isNotEmpty().doesNotContain(0L).contains(60L);
        fixture.kill().open();
        assertThat(fixture.messages(0)).isEqualTo(left);
        assertThat(fixture.log.startPosition()).isEqualTo(position);
    }

    @Test
    void findsMessagesByPositionTimeAndKey() throws Exception {
        long first = fixture.send(0, 1);
        fixture.clock.advance(10);
        long second = fixture.send(0, 2);
        ReadScratch scratch = new ReadScratch();
        assertThat(fixture.log.reader().readAt(second, (b, i, l, offset) -> offset == 1, scratch))
                .isTrue();
        assertThat(fixture.log.reader().readAt(second + 1, (b, i, l, offset) -> true, scratch))
                .isFalse();
        long nowMs = fixture.clock.time();
        assertThat(fixture.log.reader().offsetOfTime(0, nowMs, scratch)).isEqualTo(1);
        assertThat(fixture.log.reader().offsetOfTime(0, nowMs - 10, scratch)).isZero();
        assertThat(fixture.log.reader().offsetOfTime(0, nowMs + 1, scratch)).isEqualTo(2);
        var found = new org.agrona.collections.LongArrayList();
        fixture.log.keys().find(1, 0, nowMs, 10, found);
        assertThat(found).containsExactly(first);
    }

    @Test
    void rejectsAppendsOnAFullDiskAndAcceptsThemOnceThereIsSpace() {
        fixture.close();
        fixture.settings =
                fixture.settings.withSpace(new LogSettings.RetentionPolicy(60_000, Long.MAX_VALUE), 32L << 20);
        fixture.open();
        fixture.send(0, 0, 1000);
        fixture.maintain();
        fixture.disk.capacity(fixture.disk.usedBytes() + (32L << 20) + 100 * 1024);
        int sent = 1;
        while (sent < 1000 && fixture.log.hasSpace(1200, false)) {
            fixture.send(0, sent, 1000);
            fixture.maintain();
            fixture.clock.advance(1000);
            sent++;
        }
        assertThat(sent).isBetween(5, 200);
        assertThat(fixture.reports).contains("full true");
        assertThat(fixture.log.hasSpace(1200, true)).isTrue();
        assertThat(fixture.messages(0)).isEqualTo(numbers(sent));
        fixture.disk.capacity(Long.MAX_VALUE / 2);
        fixture.clock.advance(1000);
        fixture.maintain();
        assertThat(fixture.log.hasSpace(1200, false)).isTrue();
        assertThat(fixture.reports).contains("full false");
    }

    @Test
    void stopsAtAFailedForceAndNeverRetries() {
        fixture.send(0, 1);
        fixture.disk.failForceAfter(0);
        assertThatThrownBy(() -> fixture.send(0, 2)).isInstanceOf(LogFailedException.class);
        assertThatThrownBy(() -> fixture.send(0, 3)).isInstanceOf(LogFailedException.class);
        fixture.kill().open();
        assertThat(fixture.messages(0)).startsWith(1L).doesNotContain(3L);
    }

    @Test
    void namesTheLock() {
        assertThatThrownBy(() -> CommitLog.open(
                        fixture.disk.root(), fixture.settings, new TestState(), fixture.clock, LogListener.NO_OP))
                .isInstanceOf(DirectoryLockedException.class);
    }

    private void sendMany(int count) {
        for (long i = 0; i < count; i++) {
            fixture.send(0, i);
        }
    }

    private static List<Long> numbers(int count) {
        return LongStream.range(0, count).boxed().toList();
    }

    private List<String> segmentPaths() {
        return fixture.disk.paths().stream()
                .filter(path -> path.startsWith("log/") && path.endsWith(".log"))
                .toList();
    }
}
