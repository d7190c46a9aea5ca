package io.ternmq.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.admin.BackupAdmin.BackupSummary;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.log.LogSettings;
import io.ternmq.protocol.naming.SettingKey;
import io.ternmq.shard.record.SettingPut;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An archive keeps the start of the log, and the segments behind it are freed. */
@Tag("slow")
class FreedRangesBackupTest {
    private static final int BATCH_COUNT = 80;
    private static final long HOUR_MS = 3_600_000;
    private static final SettingPut FILLER = new SettingPut(new SettingKey("filler", "key"), "x".repeat(1_500));

    private final AtomicLong clock = new AtomicLong(1_700_000_000_000L);

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(longs = {0, HOUR_MS})
    void eachBackupRestoresItsOwnState(long graceMs) throws IOException {
        BackupStore store = BackupStore.of(folder.resolve("backups").toString(), clock::get);
        long firstMs;
        Set<String> firstKeys;
        Set<String> lastKeys;
        try (var node = withArchive(graceMs)) {
            freeMore(node);
            firstKeys = Set.copyOf(node.keys());
            node.backUp(store, 0);
            firstMs = clock.getAndAdd(1_000);
            node.sendBatch("archive", 10);
            freeMore(node);
            lastKeys = Set.copyOf(node.keys());
            node.backUp(store, 0);
        }

        checkRestore(Restore.of(store, null, firstMs), firstKeys, BATCH_COUNT * 10);
        checkRestore(Restore.of(store, null, Restore.EVERYTHING), lastKeys, BATCH_COUNT * 10 + 10);
    }

    @Test
    void aBackupWhoseSegmentsAreDeletedForTheirSpaceGoesOnWithoutCopyingTheArchiveAgain() throws IOException {
        BackupStore store = BackupStore.of(folder.resolve("backups").toString(), clock::get);
        List<Long> readPositions = new ArrayList<>();
        var pinCount = new AtomicInteger();
        Set<String> keys;
        try (var node = withArchive(HOUR_MS)) {
            long archiveEnd = node.shard.stats().committedPosition();
            freeMore(node);
            long end = node.shard.stats().committedPosition();
            ServerAdmin source = node.observed(call -> {
                pinCount.addAndGet(call.operation().name().equals("backups.pin") ? 1 : 0);
                if (call.operation().name().equals("backups.readLog")) {
                    long position = (Long) call.arguments().get(1);
                    boolean isPastArchive = position > archiveEnd && readPositions.contains(0L);
                    readPositions.add(position);
                    if (isPastArchive && !node.isDiskShort) {
                        node.isDiskShort = true;
                        freeUntilGone(node, end - 1);
                    }
                }
            });
            node.backUp(source, store, 0);
            keys = Set.copyOf(node.keys());
        }

        assertThat(pinCount).hasValueGreaterThan(1);
        assertThat(readPositions).containsOnlyOnce(0L);
        checkRestore(Restore.of(store, null, Restore.EVERYTHING), keys, BATCH_COUNT * 10);
    }

    @Test
    void keptSegmentsThatNoRestorePointNeedsAreNotCopied() throws IOException {
        BackupStore store = BackupStore.of(folder.resolve("backups").toString(), clock::get);
        Set<String> keys;
        long keptBytes;
        BackupSummary backup;
        try (var node = withArchive(HOUR_MS)) {
            node.isDiskShort = true;
            freeUntilGone(node, node.shard.stats().committedPosition() + 16 * 1024);
            node.isDiskShort = false;
            // A destination that never gets another backup keeps all files, but the checkpoints only for an hour.
            node.admin.backups().copied("elsewhere", 0);
            for (int i = 0; i < 4; i++) {
                freeMore(node);
                clock.addAndGet(HOUR_MS);
            }
            freeMore(node);
            keys = Set.copyOf(node.keys());
            keptBytes = node.shard.space().graceBytes();
            backup = node.backUp(store, 0).backup();
            long logBytes = BackupManifest.read(store, backup.id()).shards().get(0).log().stream()
                    .mapToLong(BackupPiece::bytes)
                    .sum();
            assertThat(logBytes).isLessThan(node.shard.stats().logBytes() + keptBytes * 3 / 4);
        }

        checkRestore(Restore.of(store, null, Restore.EVERYTHING), keys, BATCH_COUNT * 10);
    }

    private BackedUpNode withArchive(long graceMs) throws IOException {
        var policy = new LogSettings.RetentionPolicy(Long.MAX_VALUE, Long.MAX_VALUE, graceMs, false);
        var node = new BackedUpNode(folder.resolve("data"), clock, policy, 7);
        var forever = new TopicAdmin.Change(1, null, null, null, null, Map.of("retention.time", "forever"));
        node.admin.topics().create("archive", forever);
        for (int i = 0; i < BATCH_COUNT; i++) {
            node.sendBatch("archive", 10);
        }
        return node;
    }

    private void freeUntilGone(BackedUpNode node, long position) {
        await().atMost(Duration.ofMinutes(1)).pollInSameThread().until(() -> {
            freeMore(node);
            return !node.hasFileOf(position);
        });
    }

    private void freeMore(BackedUpNode node) {
        node.put("key-" + clock.get());
        long end = node.shard.stats().committedPosition();
        await().atMost(Duration.ofSeconds(15))
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .until(() -> {
                    clock.addAndGet(11_000);
                    node.change(decision -> decision.append(FILLER));
                    node.awaitCheckpoint();
                    return node.deleted().end() > end + 16 * 1024;
                });
        assertThat(node.deleted().end()).isGreaterThan(node.shard.stats().startPosition());
    }

    private void checkRestore(Restore restore, Set<String> keys, int messageCount) throws IOException {
        Path data = folder.resolve("restored-" + messageCount);
        restore.into(data, new Restore.Options(new byte[0], 0, clock::get, bytes -> {}));
        try (var restored = new BackedUpNode(data, clock, Long.MAX_VALUE)) {
            assertThat(restored.keys()).isEqualTo(keys);
            assertThat(restored.readableCount("archive")).isEqualTo(messageCount);
            assertThat(restored.shard.stats().corruptionCount()).isZero();
        }
    }
}
