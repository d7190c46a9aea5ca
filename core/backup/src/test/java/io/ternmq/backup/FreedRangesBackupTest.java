package io.ternmq.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.admin.TopicAdmin;
import io.ternmq.log.LogSettings;
import io.ternmq.protocol.naming.SettingKey;
import io.ternmq.shard.record.SettingPut;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An archive keeps the start of the log, and the segments behind it are freed. */
@Tag("slow")
class FreedRangesBackupTest {
    private static final int BATCH_COUNT = 80;
    private static final SettingPut FILLER = new SettingPut(new SettingKey("filler", "key"), "x".repeat(1_500));

    private final AtomicLong clock = new AtomicLong(1_700_000_000_000L);

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(longs = {0, 3_600_000})
    void eachBackupRestoresItsOwnState(long graceMs) throws IOException {
        BackupStore store = BackupStore.of(folder.resolve("backups").toString(), clock::get);
        var policy = new LogSettings.RetentionPolicy(Long.MAX_VALUE, Long.MAX_VALUE, graceMs, false);
        long firstMs;
        Set<String> firstKeys;
        Set<String> lastKeys;
        try (var node = new BackedUpNode(folder.resolve("data"), clock, policy, 7)) {
            var forever = new TopicAdmin.Change(1, null, null, null, null, Map.of("retention.time", "forever"));
            node.admin.topics().create("archive", forever);
            for (int i = 0; i < BATCH_COUNT; i++) {
                node.sendBatch("archive", 10);
            }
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
