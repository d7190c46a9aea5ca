package io.ternmq.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

import io.ternmq.admin.BackupAdmin.BackupSummary;
import io.ternmq.admin.Page;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.backup.BackupCatalog.Checked;
import io.ternmq.log.DataFormat;
import io.ternmq.log.LogPin;
import io.ternmq.log.LogSettings;
import io.ternmq.log.storage.DiskDirectory;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.log.storage.OpenMode;
import io.ternmq.protocol.naming.SettingKey;
import io.ternmq.shard.ShardListener;
import io.ternmq.shard.ShardLog;
import io.ternmq.shard.ShardSettings;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class BackupTest {
    private static final long KEEP_ALL = Long.MAX_VALUE;
    private static final long SMALL = 32 * 1024;
    private static final long DAY_MS = 86_400_000;

    private final AtomicLong clock = new AtomicLong(1_700_000_000_000L);
    private final List<BackedUpNode> nodes = new ArrayList<>();

    @TempDir
    private Path folder;

    private BackupStore store;
    private int restoreCount;

    @BeforeEach
    void openStore() {
        store = BackupStore.of(folder.resolve("backups").toString(), clock::get);
    }

    @AfterEach
    void closeNodes() {
        nodes.forEach(BackedUpNode::close);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void everyTimeThatABackupClaimsIsRestoredExactlyWhileRetentionRuns(long seed) throws IOException {
        var random = new Random(seed);
        BackedUpNode node = open("data", SMALL);
        NavigableMap<Long, String> changes = new TreeMap<>();
        BackupSummary before = null;
        for (int round = 0; round < 8; round++) {
            for (int i = random.nextInt(round == 4 ? 120 : 25); i >= 0; i--) {
                String key = "k" + changes.size();
                changes.put(node.put(key), key);
                if (random.nextBoolean()) { // otherwise the checkpoint's slices spread over several changes
                    node.awaitCheckpoint();
                }
            }
            BackupSummary backup = node.backUp(store, 3).backup();
            if (before != null && backup.copiedBytes() < SMALL / 2) {
                assertThat(backup.earliest()).isBeforeOrEqualTo(before.time());
            }
            before = backup;
        }
        assertThat(node.shard.stats().startPosition()).isPositive();

        List<Checked> backups = new BackupCatalog(store).verify(null, bytes -> {});
        assertThat(backups).hasSize(3).allMatch(backup -> backup.problems().isEmpty());
        for (Checked backup : backups) {
            long fromMs = backup.summary().earliest().toEpochMilli();
            long toMs = backup.summary().time().toEpochMilli();
            for (long untilMs : List.of(fromMs, random.nextLong(fromMs, toMs + 1), toMs)) {
                try (BackedUpNode restored = restore(store, untilMs, KEEP_ALL)) {
                    NavigableMap<Long, String> expected = changes.headMap(untilMs, true);
                    assertThat(restored.keys()).containsExactlyInAnyOrderElementsOf(expected.values());
                    assertThat(restored.shard.stats().corruptionCount()).isZero();
                    if (!expected.isEmpty()) {
                        assertThat(restored.admin
                                        .audit()
                                        .list(null, new Page.Request("", 10))
                                        .items())
                                .anyMatch(entry -> entry.json()
                                        .contains('"' + expected.lastEntry().getValue() + '"'));
                    }
                }
            }
        }
    }

    @Test
    void aSecondBackupCopiesOnlyWhatIsNewAndWhatTheStoreHasLost() throws IOException {
        BackedUpNode node = open("data", KEEP_ALL);
        node.put("a", 60);
        long end = node.shard.stats().committedPosition();
        node.backUp(store, 0);
        Set<String> first = store.list("shard").keySet();
        node.put("b");
        node.backUp(store, 0);

        assertThat(store.list("shard").keySet())
                .filteredOn(name -> name.contains("-log-") && !first.contains(name))
                .allMatch(name -> BackupPiece.parse(name, false, false).position() >= end);

        Path piece = piece("-log-0-");
        flip(piece, 100);
        assertThat(problems(store)).containsOnly(piece.getFileName() + " is corrupt");
        assertThatThrownBy(() -> restore(store, Restore.EVERYTHING, KEEP_ALL)).hasMessageContaining("is corrupt");
        Files.delete(piece);
        assertThat(problems(store)).containsOnly(piece.getFileName() + " is missing");
        node.backUp(store, 0);
        assertThat(problems(store)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCorruptPartIsCopiedAgainWhichRepairsOlderBackupsToo(boolean isVerified) throws IOException {
        BackedUpNode node = open("data", KEEP_ALL);
        node.put("a", 30);
        node.backUp(store, 0);
        for (String name : store.list("shard").keySet()) {
            if (name.contains("-log-")) {
                flip(folder.resolve("backups").resolve(name), 1);
            }
        }
        if (isVerified) {
            markCorrupt();
        }
        node.put("b");

        assertThat(node.backUp(store, 2).warning()).isNull();
        assertThat(problems(store)).isEmpty();
        assertThat(store.list("shard").keySet()).allMatch(BackupPiece::isName);
        try (BackedUpNode restored = restore(store, Restore.EVERYTHING, KEEP_ALL)) {
            assertThat(restored.keys()).isEqualTo(node.keys());
        }
    }

    @Test
    void aCorruptPartThatTheServerNoLongerHasIsReportedOnce() throws IOException {
        BackedUpNode node = open("data", SMALL);
        node.put("a");
        String old = node.backUp(store, 0).backup().id();
        Path piece = piece("-log-0-");
        flip(piece, 1);
        node.putUntilTrimmed(SMALL);

        assertThat(node.backUp(store, 0).warning()).contains(piece.getFileName() + " is corrupt and cannot be copied");
        assertThat(CorruptPieces.marked(store.list("shard").keySet())).hasSize(1);
        assertThat(node.backUp(store, 0).warning()).isNull();
        assertThat(new BackupCatalog(store).prune(1)).contains(old);
        assertThat(problems(store)).isEmpty();
        assertThat(store.list("shard").keySet()).allMatch(BackupPiece::isName);
    }

    private void markCorrupt() throws IOException {
        var catalog = new BackupCatalog(store);
        catalog.verify(null, bytes -> {});
        assertThat(catalog.markCorrupt()).isTrue();
        assertThat(CorruptPieces.marked(store.list("shard").keySet())).isNotEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {1_000, 10_000, 45_000, 100_000, 21_600_000})
    void theScheduleKeepsItsIntervalThoughABackupStartsAfterItsCheck(long intervalMs) {
        long nowMs = 0;
        while (!ShardBackups.isDue(nowMs, 20 + intervalMs, intervalMs)) {
            nowMs += ShardBackups.checkMs(intervalMs);
        }
        assertThat(nowMs).isEqualTo(intervalMs);
    }

    @Test
    void anotherHistoryOfTheSameLogIsCopiedAgainAndPrunesNoOtherBackup() throws IOException {
        BackedUpNode node = open("data", KEEP_ALL);
        long forkMs = node.put("shared");
        node.put("old", 20);
        String old = node.backUp(store, 1).backup().id();

        String history;
        try (BackedUpNode fork = restore(store, forkMs, KEEP_ALL)) {
            history = fork.admin.backups().status().history();
            fork.put("new", 30);
            assertThat(fork.backUp(store, 1).pruned()).isEmpty();
            assertThat(fork.backUp(store, 1).pruned()).hasSize(1).doesNotContain(old);
        }

        assertThatThrownBy(() -> restore(store, Restore.EVERYTHING, KEEP_ALL))
                .hasMessageContaining("2 histories")
                .hasMessageContaining(history);
        try (BackedUpNode restored = restore(
                Restore.of(store, new Restore.Request(history, null, Restore.EVERYTHING, false, clock.get())),
                KEEP_ALL)) {
            assertThat(restored.admin.backups().status().history()).startsWith("0000000000000007-3-");
            assertThat(restored.keys()).hasSize(31).noneMatch(key -> key.startsWith("old"));
        }
        assertThat(new BackupCatalog(store).prune(1)).isEmpty();
        assertThat(new BackupCatalog(store).prune(0, "0000000000000007-1")).containsExactly(old);
        assertThat(problems(store)).isEmpty();
    }

    @Test
    void aRestoredServerAndItsOriginalEachPruneOnlyTheirOwnBackups() throws IOException {
        BackedUpNode original = open("data", KEEP_ALL);
        original.put("a", 5);
        String ofOriginal = original.backUp(store, 1).backup().id();

        try (BackedUpNode restored = restore(store, Restore.EVERYTHING, KEEP_ALL)) {
            BackupWriter.Result ofRestored = restored.backUp(store, 1);
            assertThat(ofRestored.pruned()).isEmpty();
            try (BackedUpNode restoredAgain = restore(Restore.of(store, ofOriginal, Restore.EVERYTHING), KEEP_ALL)) {
                assertThat(restoredAgain.backUp(store, 1).pruned()).isEmpty();
            }
            assertThat(original.backUp(store, 1).pruned()).containsExactly(ofOriginal);
            assertThat(restored.backUp(store, 1).pruned())
                    .containsExactly(ofRestored.backup().id());
        }
        assertThat(BackupManifest.ids(store)).hasSize(3);
        assertThat(problems(store)).isEmpty();
    }

    @Test
    void retentionAndCheckpointsDuringABackupTakeNothingFromIt() throws IOException {
        BackedUpNode node = open("data", SMALL);
        node.putUntilTrimmed(0);
        Set<String> keys = Set.copyOf(node.keys());
        var once = new AtomicBoolean();

        node.backUp(
                node.observed(call -> {
                    if (call.operation().name().startsWith("backups.read") && !once.getAndSet(true)) {
                        node.putUntilTrimmed(node.shard.stats().committedPosition());
                    }
                }),
                store,
                0);

        try (BackedUpNode restored = restore(store, Restore.EVERYTHING, KEEP_ALL)) {
            assertThat(restored.keys()).isEqualTo(keys);
        }
        await("the pinned segments are deleted").atMost(Duration.ofMinutes(1)).until(() -> {
            String oldest = DiskDirectory.open(folder.resolve("data/shard-0/log"))
                    .list()
                    .get(0);
            return Long.parseLong(oldest.substring(0, 20)) > SMALL;
        });
    }

    @Test
    void aLostPinIsTakenAgainWithoutCopyingTwice() throws IOException {
        BackedUpNode node = open("data", KEEP_ALL);
        node.put("a", 60);
        List<Object> positions = new ArrayList<>();

        node.backUp(
                node.observed(call -> {
                    if (call.operation().name().equals("backups.readLog")) {
                        positions.add(call.arguments().get(1));
                        if (positions.size() == 3) {
                            node.admin.backups().release((Long) call.arguments().get(0));
                        }
                    }
                }),
                store,
                0);

        assertThat(positions).hasSize(Set.copyOf(positions).size() + 1);
        try (BackedUpNode restored = restore(store, Restore.EVERYTHING, KEEP_ALL)) {
            assertThat(restored.keys()).isEqualTo(node.keys());
        }
    }

    @Test
    void pinsAreLimitedAndExpire() throws IOException {
        BackedUpNode node = open("data", KEEP_ALL);
        try (var pins = new LogPins(node.local())) {
            List<Long> ids = Stream.generate(() -> pins.pin().pin())
                    .limit(LogPins.COUNT_MAX)
                    .toList();
            assertThatThrownBy(pins::pin).hasMessage("backups: 8 running, which is the limit; wait for one to finish");
            assertThat(node.local()
                            .memory()
                            .limits()
                            .get(LimitKind.RUNNING_BACKUPS)
                            .hits())
                    .isOne();

            clock.addAndGet(LogPins.IDLE_MS_MAX);
            pins.read(ids.get(0), LogPin::logId);
            clock.incrementAndGet();
            pins.expire();

            assertThat(pins.read(ids.get(0), LogPin::logId)).isEqualTo(7);
            assertThatThrownBy(() -> pins.read(ids.get(1), LogPin::logId)).hasMessageContaining("five minutes");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 300}) // in an entry's header, and in a message
    void aCorruptLogIsReportedPrunesNothingAndIsCopiedAgainOnceRepaired(int offset) throws IOException {
        BackedUpNode node = open("data", KEEP_ALL);
        node.backUp(store, 1);
        node.put("a", 60);
        Path log = folder.resolve("data/shard-0/log");
        Path segment = log.resolve(DiskDirectory.open(log).list().get(2));
        flip(segment, offset);

        BackupWriter.Result result = node.backUp(store, 1);
        assertThat(result.backup().corrupt()).isTrue();
        assertThat(result.warning()).contains("corrupt");
        assertThat(result.pruned()).isEmpty();

        flip(segment, offset);
        assertThat(node.backUp(store, 1).backup().corrupt()).isFalse();
        try (BackedUpNode restored = restore(store, Restore.EVERYTHING, KEEP_ALL)) {
            assertThat(restored.keys()).isEqualTo(node.keys());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCorruptOrIncompleteBackupDoesNotCountAsKept(boolean isCorrupt) throws IOException {
        BackedUpNode node = open("data", KEEP_ALL);
        String oldest = node.backUp(store, 0).backup().id();
        node.backUp(store, 0);
        Set<String> earlier = store.list("shard").keySet();
        node.put("a", 60);
        if (isCorrupt) {
            Path log = folder.resolve("data/shard-0/log");
            flip(log.resolve(DiskDirectory.open(log).list().get(2)), 300);
        }
        node.backUp(store, 0);
        if (!isCorrupt) {
            store.delete(store.list("shard").keySet().stream()
                    .filter(name -> !earlier.contains(name))
                    .toList());
        }

        assertThat(new BackupCatalog(store).prune(1)).containsExactly(oldest);
    }

    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void aLinkInTheDestinationIsNotWrittenThrough() throws IOException {
        Path outside = Files.writeString(folder.resolve("outside"), "mine");
        Path backups = Files.createDirectories(folder.resolve("backups"));
        Files.createSymbolicLink(backups.resolve("backup.lock"), outside);
        Files.createSymbolicLink(backups.resolve("backup.tmp"), outside);

        assertThatThrownBy(() -> open("data", KEEP_ALL).backUp(store, 0)).isInstanceOf(IOException.class);
        assertThatThrownBy(() -> store.put("file", new byte[1], 1)).isInstanceOf(IOException.class);
        assertThat(outside).hasContent("mine");
    }

    @Test
    void aPowerCutAtAnyStepOfABackupOrPruneLeavesOnlyWholeBackups() throws IOException {
        BackedUpNode node = open("data", SMALL);
        int failures = 0;
        for (int step = 0; step < 60; step++) {
            var disk = new FaultyDisk(step);
            node.backUp(storeOn(disk), 1);
            node.put("k" + step + "-", 8);
            switch (step % 3) {
                case 0 -> disk.failWriteAfter(step / 3 % 6);
                case 1 -> disk.failForceAfter(step / 3 % 14);
                default -> disk.failDeletes(1);
            }
            boolean isComplete = false;
            try {
                failures += node.backUp(storeOn(disk), 1).warning() == null ? 0 : 1;
                isComplete = true;
            } catch (IOException injected) {
                failures++;
            }
            disk.crash();

            List<Checked> left = new BackupCatalog(storeOn(disk)).verify(null, bytes -> {});
            assertThat(left)
                    .as("step %d", step)
                    .allMatch(backup -> backup.problems().isEmpty());
            if (isComplete) {
                assertThat(left.get(0).summary().time().toEpochMilli()).isEqualTo(clock.get());
            }
            assertThat(node.backUp(storeOn(disk), 1).warning()).isNull();
            String id = BackupManifest.ids(storeOn(disk)).get(0);
            assertThat(storeOn(disk).list("shard").keySet())
                    .containsExactlyInAnyOrderElementsOf(BackupManifest.read(storeOn(disk), id)
                            .pieces()
                            .map(BackupPiece::name)
                            .toList());
        }
        assertThat(failures).isGreaterThan(30);
    }

    @Test
    void aPowerCutAtAnyStepOfARestoreLeavesItsMarkerOrTheWholeLog() throws IOException {
        BackedUpNode node = open("data", KEEP_ALL);
        node.put("a", 25);
        node.backUp(store, 0);
        boolean isComplete = false;
        for (int step = 0; !isComplete; step++) {
            var disk = new FaultyDisk(step);
            disk.root().open(Restore.MARKER, OpenMode.CREATE).close();
            disk.failForceAfter(step);
            try {
                Restore.of(store, null, Restore.EVERYTHING).write(disk.root(), options(), () -> {});
                isComplete = disk.hasPendingFailure();
            } catch (IOException injected) {
                assertThat(injected).hasStackTraceContaining("injected");
            }
            disk.crash();

            assertThat(isComplete && disk.paths().contains(Restore.MARKER)).isFalse();
            if (!disk.paths().isEmpty() && !disk.paths().contains(Restore.MARKER)) {
                var settings =
                        ShardSettings.of(LogSettings.defaults().withoutBackgroundThread(1), ShardSettings.Flush.SYNC);
                try (var log = ShardLog.open(settings, disk.root().child("shard-0"), clock::get, ShardListener.NO_OP)) {
                    log.publishAll();
                    assertThat(log.log().corruptionCount()).isZero();
                    assertThat(log.catalog().setting(new SettingKey(BackedUpNode.NAMESPACE, "a24")))
                            .isNotNull();
                }
            }
        }
    }

    @Test
    void aRestoredDirectoryNamesItsFormatBeforeItsFirstStart() throws IOException {
        BackedUpNode node = open("data", KEEP_ALL);
        node.put("a", 1);
        node.backUp(store, 0);
        Path data = Files.createDirectory(folder.resolve("new"));
        Files.createFile(data.resolve(DataFormat.RESTORING));
        Files.writeString(data.resolve(DataFormat.FILE), "99\n"); // of an unfinished restore from another backup

        Restore.of(store, null, Restore.EVERYTHING).into(data, options());

        assertThat(data.resolve(DataFormat.FILE)).hasContent(Integer.toString(DataFormat.CURRENT));
    }

    @Test
    void aRestoreOverwritesOnlyItsOwnUnfinishedWork() throws IOException {
        BackedUpNode node = open("data", KEEP_ALL);
        node.put("a", 25);
        node.backUp(store, 0);
        Path data = folder.resolve("new");
        var dying = new Restore.Options(new byte[0], 0, clock::get, bytes -> {
            throw new IllegalStateException("killed");
        });

        assertThatThrownBy(() -> Restore.of(store, null, Restore.EVERYTHING).into(data, dying))
                .hasMessage("killed");
        assertThatThrownBy(() -> DataFormat.check(data)).hasMessageContaining("has not finished");
        Restore.of(store, null, Restore.EVERYTHING).into(data, options());

        DataFormat.check(data);
        assertThatThrownBy(() -> Restore.of(store, null, Restore.EVERYTHING).into(data, options()))
                .hasMessageContaining("never overwrites");
        assertThat(open("new", KEEP_ALL).keys()).isEqualTo(node.keys());
        assertThatThrownBy(() -> Restore.of(store, null, clock.get() + 1)).hasMessageContaining("another backup first");
        assertThatThrownBy(() -> Restore.of(store, null, 1)).hasMessageContaining("a time that a backup covers");
        assertThatThrownBy(() -> Restore.of(store, "../x", 1)).hasMessageStartingWith("backup: ../x (expected");
    }

    @Test
    void aRestoredLogExpiresNothingUntilItsHoldEnds() throws IOException {
        BackedUpNode node = open("data", KEEP_ALL);
        node.put("a", 100);
        node.backUp(store, 0);

        try (BackedUpNode restored = restore(store, Restore.EVERYTHING, SMALL)) {
            restored.put("b", 100);
            assertThat(restored.shard.stats().startPosition()).isZero();
            clock.addAndGet(DAY_MS);
            restored.putUntilTrimmed(0);
        }
    }

    @Test
    void aChangedManifestIsReplacedByItsCopyOrElseRejectedAndPrunedInTurn() throws IOException {
        BackedUpNode node = open("data", KEEP_ALL);
        node.put("a", 25);
        String id = node.backUp(store, 0).backup().id();
        Path file = folder.resolve("backups").resolve(BackupManifest.name(id));
        String text = Files.readString(file);
        String body = text.substring(0, text.lastIndexOf("checksum "));
        var random = new Random(5);
        for (int i = 0; i < 300; i++) {
            int at = random.nextInt(body.length());
            String changed = body.substring(0, at)
                    + "0x- \n".charAt(random.nextInt(5))
                    + body.substring(Math.min(body.length(), at + random.nextInt(80)));
            int checksum = BackupPiece.checksum(changed.getBytes(StandardCharsets.UTF_8), changed.length());
            Files.writeString(file, changed + "checksum " + HexFormat.of().toHexDigits(checksum) + "\n");
            assertThat(new BackupCatalog(store).list()).hasSize(1); // whether or not it still parses
        }

        Files.writeString(file, text.replace("base 0", "base 1"));
        assertThat(problems(store)).containsExactly(file.getFileName() + " is corrupt; its copy is used");
        restore(store, Restore.EVERYTHING, KEEP_ALL).close();

        Files.delete(Path.of(file + "-copy"));
        Set<String> pieces = store.list("shard").keySet();
        assertThatThrownBy(() -> restore(store, Restore.EVERYTHING, KEEP_ALL)).hasMessageEndingWith("is corrupt");
        assertThat(node.backUp(store, 2).warning()).isNull();
        assertThat(store.list("shard").keySet()).containsAll(pieces);
        assertThat(node.backUp(store, 2).pruned()).containsExactly(id);
        assertThat(problems(store)).isEmpty();
    }

    @Test
    @SuppressWarnings("try") // the lock is only held
    void oneWriterAtATimeUsesADestinationAndLeavesOtherFilesAlone() throws IOException {
        BackedUpNode node = open("data", KEEP_ALL);
        try (Closeable lock = store.lock()) {
            assertThatThrownBy(() -> node.backUp(store, 0)).hasMessageStartingWith("another backup is running");
        }
        Path other = Files.writeString(folder.resolve("backups/shard-notes.part"), "mine");
        node.backUp(store, 1);
        assertThat(other).exists();
    }

    @Test
    void aServerThatHasLostItsDiskDoesNotBuryItsBackups() throws IOException {
        BackedUpNode lost = open("data", KEEP_ALL);
        lost.put("a");
        String history = lost.backUp(store, 1).backup().history();
        try (var empty = new BackedUpNode(
                folder.resolve("empty"), clock, new LogSettings.RetentionPolicy(KEEP_ALL, KEEP_ALL), 8)) {
            assertThatThrownBy(() -> empty.backUp(store, 1))
                    .hasMessageContaining("another server")
                    .hasMessageContaining(history);
            assertThat(empty.admin.backups().status().failure()).contains("another server");
            try (BackedUpNode restored = restore(store, Restore.EVERYTHING, KEEP_ALL)) {
                assertThat(restored.keys()).containsExactly("a");
            }

            new BackupWriter(empty.admin, store, new BackupPacer(0, clock::get), progress -> {})
                    .addingHistory(true)
                    .run(1);
            assertThat(empty.backUp(store, 1).pruned()).hasSize(1);
            assertThat(empty.admin.backups().status().failure()).isNull();
        }
        assertThat(new BackupCatalog(store).prune(1)).isEmpty();
        assertThatThrownBy(() -> restore(store, Restore.EVERYTHING, KEEP_ALL)).hasMessageContaining("--history");
    }

    @Test
    void oneBadByteAnywhereInABackupCostsAtMostOneMessage() throws IOException {
        BackedUpNode node = open("data", KEEP_ALL);
        node.put("a", 12);
        node.backUp(store, 0);
        List<String> names = store.list("").keySet().stream().sorted().toList();
        var random = new Random(1);
        int losses = 0;
        for (int i = 0; i < 24; i++) {
            Path file = folder.resolve("backups").resolve(names.get(i % names.size()));
            int at = i < names.size() ? 30 : random.nextInt((int) Files.size(file));
            flip(file, at);
            Path data = folder.resolve("salvaged-" + i);
            List<String> missing =
                    Restore.of(store, null, Restore.EVERYTHING).salvaging(true).into(data, options());
            assertThat(missing)
                    .as("%s at %d", file, at)
                    .hasSizeLessThan(2)
                    .allMatch(loss -> loss.matches(".*partition 0, offset \\d+, .*"));
            try (var restored = new BackedUpNode(data, clock, KEEP_ALL)) {
                assertThat(restored.keys()).isEqualTo(node.keys());
            }
            losses += missing.size();
            flip(file, at);
        }
        assertThat(losses).isLessThan(24);
    }

    @Test
    void batchesAreRestoredAndACorruptOneIsListedAsOneLoss() throws IOException {
        BackedUpNode node = open("data", KEEP_ALL);
        node.admin.topics().createWithTotal("events", 1, TopicAdmin.Change.NONE);
        node.sendBatch("events", 100);
        long position = node.sendBatch("events", 300);
        long untilMs = node.put("a");
        node.put("b");
        node.sendBatch("events", 50);
        node.backUp(store, 0);
        try (BackedUpNode restored = restore(store, untilMs, KEEP_ALL)) {
            assertThat(restored.readableCount("events")).isEqualTo(400);
        }
        BackupPiece piece = BackupManifest.read(store, BackupManifest.ids(store).get(0)).shards().get(0).log().stream()
                .filter(each -> each.position() + each.bytes() > position)
                .findFirst()
                .orElseThrow();
        flip(folder.resolve("backups").resolve(piece.name()), (int) (position - piece.position()) + 200);

        List<String> missing =
                Restore.of(store, null, Restore.EVERYTHING).salvaging(true).into(folder.resolve("salvaged"), options());

        assertThat(missing).singleElement().asString().contains("topic events, partition 0, offsets 100 to 399, ");
        assertThat(open("salvaged", KEEP_ALL).readableCount("events")).isEqualTo(150);
    }

    @Test
    void aMissingFileIsListedAndASalvagedLogCanBeWritten() throws IOException {
        BackedUpNode node = open("data", KEEP_ALL);
        node.put("a", 60);
        node.backUp(store, 0);
        BackupManifest manifest =
                BackupManifest.read(store, BackupManifest.ids(store).get(0));
        List<BackupPiece> log = manifest.shards().get(0).log();
        store.delete(List.of(log.get(2).name(), log.get(log.size() - 1).name()));

        assertThat(new BackupCatalog(store).list())
                .allMatch(backup -> backup.summary().damaged());
        assertThatThrownBy(() -> restore(store, Restore.EVERYTHING, KEEP_ALL)).hasMessageContaining("--salvage");
        Path data = folder.resolve("salvaged");
        assertThat(Restore.of(store, null, Restore.EVERYTHING).salvaging(true).into(data, options()))
                .anyMatch(loss -> loss.contains(log.get(2).bytes() + " bytes of the log at position "
                        + log.get(2).position()))
                .anyMatch(loss ->
                        loss.contains(" at position " + log.get(log.size() - 1).position()))
                .anyMatch(loss -> loss.contains(", offsets "));
        open("salvaged", KEEP_ALL).put("b");
    }

    @Test
    void aFailedOrKilledBackupIsKnownToTheServerUntilItsDestinationHasAnother() throws IOException {
        BackupStore other = BackupStore.of(folder.resolve("other").toString(), clock::get);
        var disk = new FaultyDisk(1);
        try (var node = new BackedUpNode(folder.resolve("data"), clock, KEEP_ALL)) {
            node.backUp(storeOn(disk), 0);
            node.put("a");
            disk.failWriteAfter(0);
            assertThatThrownBy(() -> node.backUp(storeOn(disk), 0)).isInstanceOf(IOException.class);
            node.backUp(other, 0);
        }
        BackedUpNode node = open("data", KEEP_ALL);
        assertThat(node.admin.backups().status().failure()).startsWith("to faulty: ");
        node.backUp(storeOn(disk), 0);
        assertThat(node.admin.backups().status().failure()).isNull();

        node.admin.backups().report("mistyped", null);
        assertThat(node.admin.backups().status().failure()).isNull();
        clock.addAndGet(BackupAttempts.SILENCE_MS_MAX + 1);
        assertThat(node.admin.backups().status().failure()).contains("never finished");
        node.backUp(other, 0);
        assertThat(node.admin.backups().status().failure()).isNull();
    }

    @Test
    void aRestorePointIsATimeOfTheCorrectedClock() throws IOException {
        long aheadMs = 8 * 3_600_000;
        try (var node = new BackedUpNode(folder.resolve("data"), clock, KEEP_ALL)) {
            node.put("before");
        }
        long wrongMs = clock.addAndGet(aheadMs) - aheadMs + 5_000;
        try (var node = new BackedUpNode(folder.resolve("data"), clock, KEEP_ALL)) {
            node.put("wrong");
            node.backUp(store, 0);
        }
        clock.addAndGet(-aheadMs);
        assertThatThrownBy(() -> Restore.of(store, new Restore.Request(null, null, wrongMs, false, clock.get())))
                .hasMessageContaining("clock was wrong");
        BackedUpNode node = open("data", KEEP_ALL);
        long untilMs = node.put("after");
        node.put("mistake");

        assertThat(node.backUp(store, 0).backup().time().toEpochMilli()).isCloseTo(clock.get(), within(2L));
        try (BackedUpNode restored = restore(store, untilMs, KEEP_ALL)) {
            assertThat(restored.keys()).containsExactlyInAnyOrder("before", "wrong", "after");
        }
        assertThatThrownBy(() -> restore(store, wrongMs, KEEP_ALL)).hasMessageContaining("clock was wrong");
    }

    @Test
    void theRateIsKeptAndAStopEndsTheWait() throws IOException {
        var pacer = new BackupPacer(1_000_000, System::currentTimeMillis);
        long beginNs = System.nanoTime();
        for (int i = 0; i < 10; i++) {
            pacer.pass(20_000);
        }
        assertThat(Duration.ofNanos(System.nanoTime() - beginNs)).isGreaterThan(Duration.ofMillis(150));

        pacer.stop();
        assertThatThrownBy(() -> pacer.pass(Integer.MAX_VALUE)).isInstanceOf(InterruptedIOException.class);
    }

    private BackedUpNode open(String name, long retentionBytes) throws IOException {
        nodes.add(new BackedUpNode(folder.resolve(name), clock, retentionBytes));
        return nodes.get(nodes.size() - 1);
    }

    private BackedUpNode restore(BackupStore from, long untilMs, long retentionBytes) throws IOException {
        return restore(Restore.of(from, null, untilMs), retentionBytes);
    }

    private BackedUpNode restore(Restore restore, long retentionBytes) throws IOException {
        Path data = folder.resolve("restored-" + restoreCount++);
        assertThat(restore.into(data, options())).isEmpty();
        return new BackedUpNode(data, clock, retentionBytes);
    }

    private Restore.Options options() {
        return new Restore.Options(new byte[0], clock.get() + DAY_MS, clock::get, bytes -> {});
    }

    private static BackupStore storeOn(FaultyDisk disk) {
        return new DirectoryStore(Path.of("faulty"), disk.root());
    }

    private static List<String> problems(BackupStore of) throws IOException {
        return new BackupCatalog(of)
                .verify(null, bytes -> {}).stream()
                        .flatMap(backup -> backup.problems().stream())
                        .toList();
    }

    private Path piece(String part) throws IOException {
        return folder.resolve("backups")
                .resolve(store.list("shard").keySet().stream()
                        .filter(name -> name.contains(part))
                        .findFirst()
                        .orElseThrow());
    }

    private static void flip(Path file, int at) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[at] ^= 1;
        Files.write(file, bytes, StandardOpenOption.WRITE);
    }
}
