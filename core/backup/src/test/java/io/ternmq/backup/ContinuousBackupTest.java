package io.ternmq.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.admin.BackupAdmin;
import io.ternmq.log.DataFormat;
import io.ternmq.log.LogSettings;
import io.ternmq.node.admin.local.StandbyLevel;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.shard.ShardSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class ContinuousBackupTest {
    private final AtomicLong clock = new AtomicLong(1_700_000_000_000L);

    @TempDir
    private Path folder;

    private BackupStore store;
    private BackedUpNode node;
    private StoredRounds rounds;
    private RoundWriter writer;

    @BeforeEach
    void start() throws IOException {
        store = BackupStore.of(folder.resolve("store").toString(), clock::get);
        node = new BackedUpNode(folder.resolve("first"), clock, Long.MAX_VALUE);
        node.admin.backups().follow(store.location(), 0);
        rounds = new StoredRounds(store, node.backUp(store, 0).backup().history());
        writer = new RoundWriter(store, rounds.history());
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private long put(String key) throws IOException {
        long timeMs = node.put(key);
        while (!writer.write(node.admin)) {
            assertThat(rounds.numbers()).isNotEmpty(); // another writer was first
        }
        return timeMs;
    }

    private Set<String> keysIn(Path data) throws IOException {
        try (var opened = new BackedUpNode(data, clock, Long.MAX_VALUE)) {
            return opened.keys();
        }
    }

    private Set<String> restore(long untilMs) throws IOException {
        Path data = Files.createTempDirectory(folder, "restored");
        Restore.of(store, null, untilMs).into(data, new Restore.Options(new byte[0], 0, clock::get, bytes -> {}));
        return keysIn(data);
    }

    private Standby standby(String name) throws IOException {
        LogSettings log = LogSettings.defaults().withSizes(8 * 1024, 0, 4_096).withScrub(0);
        // Elapsed time runs faster, so that a promotion does not wait for seconds.
        return Standby.start(
                folder.resolve(name),
                Feed.ofStore(store.location(), "", clock::get),
                ShardSettings.of(log, ShardSettings.Flush.SYNC),
                offered -> offered,
                clock::get,
                () -> System.nanoTime() * 4);
    }

    private static void awaitTime(Standby standby, long timeMs) {
        await().atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(10))
                .until(
                        standby::status,
                        status -> status.dataTimeMs() >= timeMs
                                && status.problems().isEmpty());
    }

    @Test
    void aRestoreReachesEveryMomentOfTheRoundsWhateverWriterHasWrittenThem() throws IOException {
        var random = new Random(1);
        List<RoundWriter> leaders = List.of(writer, new RoundWriter(store, rounds.history()));
        List<Long> timesMs = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            writer = leaders.get(random.nextInt(2));
            timesMs.add(put("key" + i));
        }
        assertThat(restore(timesMs.get(17))).hasSize(18);
        assertThat(restore(Restore.EVERYTHING)).hasSize(30);
    }

    @Test
    void anIdleSiteWritesNothingAndBackupsReplaceOldRounds() throws IOException {
        put("a");
        put("b");
        Map<String, Long> files = store.list("");
        node.admin.backups().follow(store.location(), 0);
        assertThat(writer.write(node.admin)).isTrue();
        assertThat(store.list("")).isEqualTo(files);

        for (String key : List.of("c", "d")) {
            node.backUp(store, 0);
            put(key);
        }
        assertThat(rounds.numbers()).doesNotContain(0L);
        assertThat(restore(Restore.EVERYTHING)).containsExactlyInAnyOrder("a", "b", "c", "d");
    }

    @Test
    void aMissingRoundFailsARestoreAndStopsAStandbyLoudlyUntilTheNextBackup() throws IOException {
        put("a");
        put("b");
        put("c");
        store.delete(List.of(rounds.name(1)));
        assertThatThrownBy(() -> restore(Restore.EVERYTHING)).hasMessageContaining("follows a missing round");

        try (Standby standby = standby("second")) {
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> standby.status().problems().toString().contains("is missing"));
            assertThatThrownBy(() -> standby.promote(Promotion.Mode.NORMAL)).hasMessageContaining("--force");
            node.backUp(store, 0);
            awaitTime(standby, put("d"));
            assertThat(standby.promote(Promotion.Mode.NORMAL).isPlanned()).isFalse();
        }
        assertThat(keysIn(folder.resolve("second"))).containsExactlyInAnyOrder("a", "b", "c", "d");
    }

    @Test
    void onlyOneOfTwoStandbysIsPromoted() throws IOException {
        long timeMs = put("a");
        try (Standby second = standby("second");
                Standby third = standby("third")) {
            awaitTime(second, timeMs);
            awaitTime(third, timeMs);
            assertThat(second.promote(Promotion.Mode.NORMAL).isFenced()).isTrue();
            assertThatThrownBy(() -> third.promote(Promotion.Mode.FORCED)).hasMessageContaining("another standby");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"SWITCHING", "FAILING_OVER", "MOVING"})
    void aStartFinishesAnInterruptedPromotion(StandbyDirectory.Phase phase) throws IOException {
        long timeMs = put("a");
        try (Standby standby = standby("second")) {
            awaitTime(standby, timeMs);
        }
        var directory = new StandbyDirectory(folder.resolve("second"));
        directory.claim(
                node.admin.backups().site().id(),
                BackupManifest.newest(store, rounds.history()).history());
        directory.enter(phase);

        assertThat(standby("second")).isNull();
        assertThat(keysIn(folder.resolve("second"))).containsExactly("a");
    }

    @Test
    void aFenceIsTheLastRecordAndOnlyForItsOwnSite() {
        BackupAdmin backups = node.admin.backups();
        String successor = SiteState.newId();
        assertThatThrownBy(() -> backups.fence("other", successor)).hasMessageContaining("the id of this site");
        assertThat(backups.fence(backups.site().id(), successor)).isEqualTo(successor);
        long end = backups.end().position();

        assertThat(backups.fence(backups.site().id(), SiteState.newId())).isEqualTo(successor);
        assertThatThrownBy(() -> node.put("a")).hasMessageContaining("fenced");
        assertThat(backups.end().position()).isEqualTo(end);
    }

    @Test
    void anOlderStandbyBlocksAHigherFeatureLevelUntilItIsSilentForDays() throws IOException {
        StandbyReports.write(store, "old", 6, clock.get());
        StandbyReports.write(store, "new", 7, clock.get());
        node.admin.backups().follow("there", StandbyReports.lowestLevel(store, clock.get()));
        StateTable table = node.shard.catalog().table();

        assertThatThrownBy(() -> StandbyLevel.requireSupport(table, 7, clock.get()))
                .hasMessageContaining("upgrade the standby first");
        long laterMs = clock.get() + TimeUnit.DAYS.toMillis(5);
        StandbyLevel.requireSupport(table, 7, laterMs);
        assertThat(StandbyReports.lowestLevel(store, laterMs)).isZero();
    }

    private Fence awaitFence() {
        String site = node.admin.backups().site().id();
        return await().atMost(Duration.ofMinutes(1)).until(() -> Fence.read(store, site), Objects::nonNull);
    }

    private static void awaitProblem(Standby standby, String text) {
        await().atMost(Duration.ofMinutes(1))
                .until(() -> standby.status().problems().toString().contains(text));
    }

    @Test
    void aFencedSiteThatRestartsWritesNoRoundBetweenThoseOfItsSuccessor() throws Exception {
        try (Standby standby = standby("second")) {
            awaitTime(standby, put("a"));
            var promotion = new FutureTask<>(() -> standby.promote(Promotion.Mode.PLANNED));
            new Thread(promotion).start();
            awaitFence().apply(node.admin);
            writer.write(node.admin);
            assertThat(promotion.get().isPlanned()).isTrue();
        }
        try (var successor = new BackedUpNode(folder.resolve("second"), clock, Long.MAX_VALUE)) {
            successor.put("b");
            assertThat(new RoundWriter(store, rounds.history()).write(successor.admin))
                    .isTrue();
        }
        List<Long> numbers = rounds.numbers();

        assertThatThrownBy(() -> new RoundWriter(store, rounds.history()).write(node.admin))
                .isInstanceOf(GapException.class);
        assertThat(rounds.numbers()).isEqualTo(numbers);
    }

    @Test
    void aPlannedSwitchFencesNothingIfTheStandbyCannotFollow() throws IOException {
        try (Standby standby = standby("second")) {
            awaitTime(standby, put("a"));
            var newer =
                    new Round(true, DataFormat.CURRENT + 1, "", rounds.read(0).parts());
            store.create(rounds.name(1), newer.encode());
            awaitProblem(standby, "feature level");

            assertThatThrownBy(() -> standby.promote(Promotion.Mode.PLANNED))
                    .hasMessageContaining("nothing has changed");
            assertThat(Fence.all(store)).isEmpty();
        }
    }

    @Test
    void aStandbyOfAFencedSiteDoesNotClaimToFollow() throws IOException {
        try (Standby standby = standby("second")) {
            awaitTime(standby, put("a"));
            node.admin.backups().fence(node.admin.backups().site().id(), SiteState.newId());
            writer.write(node.admin);

            awaitProblem(standby, "the first site is fenced");
            assertThat(standby.status().state()).isEqualTo("catching-up");
        }
    }

    @Test
    void aStandbyKeepsTheLogThatARollbackOfTheFirstSiteHasLost() throws IOException {
        Path snapshot = folder.resolve("snapshot");
        node.close();
        try (Stream<Path> files = Files.walk(folder.resolve("first"))) {
            for (Path file : files.toList()) {
                Files.copy(file, snapshot.resolve(folder.resolve("first").relativize(file)));
            }
        }
        node = new BackedUpNode(folder.resolve("first"), clock, Long.MAX_VALUE);
        node.put("lost", 20);
        try (Standby standby = standby("second")) {
            awaitTime(standby, put("last"));
            node.close();
            node = new BackedUpNode(snapshot, clock, Long.MAX_VALUE);
            assertThatThrownBy(() -> put("a")).isInstanceOf(GapException.class);
            node.backUp(store, 0);
            awaitTime(standby, put("b"));
        }

        List<Path> kept = StandbyDirectory.list(folder.resolve("second"), "diverged-.*");
        assertThat(kept).hasSize(1);
        assertThat(keysIn(kept.get(0))).contains("last");
    }

    @Test
    void aNodeWithoutEveryShardKeepsItsRaftLogs() throws IOException {
        Path raft = Files.createFile(
                Files.createDirectories(folder.resolve("member/cluster")).resolve("node"));

        assertThatThrownBy(() -> standby("member")).hasMessageContaining("lacks shard 0");
        assertThat(raft).exists();
    }

    /** The arguments are the steps that a crash has let the old site take. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void anOldSiteKeepsItsTailWhereverItsReturnIsInterrupted(int steps) throws IOException {
        put("a");
        node.put("tail");
        Path data = folder.resolve("first");
        new Fence(node.admin.backups().site().id(), rounds.history(), SiteState.newId(), rounds.history()).write(store);
        node.close();
        node = new BackedUpNode(folder.resolve("unused"), clock, Long.MAX_VALUE);
        Files.createFile(PendingFence.file(data));
        Files.createDirectories(StandbyDirectory.work(data));
        var directory = new StandbyDirectory(data);
        List<Restore.Step> all =
                List.of(directory::create, directory::adoptLogs, () -> directory.keepDiverged(rounds.history(), true));
        for (Restore.Step step : all.subList(0, steps)) {
            step.run();
        }

        try (Standby standby = standby("first")) {
            awaitProblem(standby, "waiting for the first backup");
        }
        assertThat(keysIn(StandbyDirectory.diverged(data, rounds.history()).get(0)))
                .containsExactlyInAnyOrder("a", "tail");
        assertThat(PendingFence.file(data)).doesNotExist();
    }
}
