package io.ternmq.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.admin.BackupAdmin;
import io.ternmq.backup.standby.Feed;
import io.ternmq.backup.standby.Promotion;
import io.ternmq.backup.standby.StandbyDirectory;
import io.ternmq.backup.standby.StandbyPhase;
import io.ternmq.log.DataFormat;
import io.ternmq.node.admin.local.StandbyLevel;
import io.ternmq.protocol.file.AtomicFile;
import io.ternmq.protocol.state.StateTable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The situations that {@link SiteSimulation} does not draw. */
class ContinuousBackupTest {
    private final SimulatedTime time = new SimulatedTime();
    private final NavigableMap<String, byte[]> files = new TreeMap<>();
    private final SimulatedStore store = new SimulatedStore(files, time, new Random(1));

    @TempDir
    private Path folder;

    private SimulatedMachine first;
    private SimulatedMachine second;
    private StoredRounds rounds;

    @BeforeEach
    void start() throws IOException {
        first = machine("first");
        second = machine("second");
        first.serve(true);
        time.pass(2_000);
        rounds = new StoredRounds(store, backups().status().history());
    }

    private SimulatedMachine machine(String name) {
        return new SimulatedMachine(folder.resolve(name), new SimulatedStore(files, time, new Random(1)), time);
    }

    private BackupAdmin backups() {
        return first.node().admin.backups();
    }

    @AfterEach
    void stop() throws IOException {
        first.close();
        second.close();
    }

    private long send(String key) {
        assertThat(first.send(key)).isTrue();
        long timeMs = time.nowMs();
        time.pass(1_000);
        return timeMs;
    }

    private Set<String> keysIn(Path data) throws IOException {
        try (var opened = new BackedUpNode(data, time.clock, Long.MAX_VALUE)) {
            return opened.keys();
        }
    }

    private Set<String> restore(long untilMs) throws IOException {
        Path data = Files.createTempDirectory(folder, "restored");
        Restore.of(store, null, untilMs).into(data, new Restore.Options(new byte[0], 0, time::nowMs, bytes -> {}));
        return keysIn(data);
    }

    private void follow() throws IOException {
        second.follow(second.storeFeed());
        awaitStatus("following");
    }

    private void awaitStatus(String text) {
        time.passUntil(60_000, () -> second.standby().status().toString().contains(text));
        assertThat(second.standby().status().toString()).contains(text);
    }

    @Test
    void aRestoreReachesEveryMomentOfTheRoundsWhateverLeaderHasWrittenThem() throws IOException {
        long startMs = time.nowMs() - 1;
        List<Long> timesMs = new ArrayList<>(List.of(send("key")));
        var nextLeader = new RoundWriter(rounds, time::nowMs, () -> false, startMs);
        for (int i = 1; i < 30; i++) {
            first.send("key" + i);
            timesMs.add(time.nowMs());
            if (i % 3 == 1) {
                assertThat(nextLeader.write(first.node().admin)).isNotEqualTo(RoundWriter.Result.CLAIMING);
            }
            time.pass(1_000);
        }
        assertThat(restore(timesMs.get(17))).hasSize(18);
        assertThat(restore(Restore.EVERYTHING)).hasSize(30);
    }

    @Test
    void anIdleSiteWritesOnlyHeartbeatsAndBackupsReplaceOldRounds() throws IOException {
        send("a");
        long end = backups().end().position();
        long last = rounds.last(0);
        time.pass(10 * SiteTiming.HEARTBEAT_MS);
        assertThat(backups().end().position()).isEqualTo(end);
        assertThat(rounds.last(0) - last).isBetween(9L, 11L);

        for (String key : List.of("b", "c")) {
            first.node().backUp(store, 0);
            send(key);
        }
        assertThat(rounds.numbers(0, 1).get(0)).isGreaterThan(last);
        assertThat(restore(Restore.EVERYTHING)).containsExactlyInAnyOrder("a", "b", "c");
    }

    @Test
    void aStandbyStartsAndIsPromotedWithFewRequestsHoweverManyRoundsThereAre() throws IOException {
        follow();
        first.close();
        time.pass(1_000);
        second.close();
        long last = rounds.last(0);
        byte[] heartbeat = rounds.read(last).claim().encode();
        LongStream.rangeClosed(1, 100_000).forEach(later -> files.put(rounds.name(last + later), heartbeat));
        assertThat(rounds.last(0)).isEqualTo(last + 100_000);

        second.store.untilFailure = Integer.MAX_VALUE;
        second.follow(second.storeFeed());
        time.passUntil(600_000, () -> second.standby().phase() == StandbyPhase.FOLLOWING);
        assertThat(second.promote(Promotion.Mode.NORMAL).join().isFenced()).isTrue();
        assertThat(Integer.MAX_VALUE - second.store.untilFailure).isLessThan(500);
    }

    @Test
    void aStandbyOfASiteThatCannotUploadDoesNotClaimToFollow() throws IOException {
        follow();
        first.store.isDown = true;

        awaitStatus("no current round has come");
        assertThat(second.standby().status().state()).isEqualTo("stalled");
        assertThat(first.backup().problems().toString()).contains("the store is down");
        assertThatThrownBy(second.promote(Promotion.Mode.PLANNED)::join).hasMessageContaining("nothing has changed");
        assertThat(Fence.all(store)).isEmpty();
    }

    @Test
    void aSiteThatCannotRecordItsFenceUploadsEverythingAndIsReplaced() throws IOException {
        follow();
        first.rejectsFence = true;
        first.send("last");

        assertThat(second.promote(Promotion.Mode.NORMAL).join().isFenced()).isTrue();
        assertThat(keysIn(second.data)).containsExactly("last");
        first.rejectsFence = false;
        time.pass(1_000);
        assertThat(first.send("late")).isFalse();
    }

    @Test
    void aCorruptRoundStallsTheStandbyAtItsNextPoll() throws IOException {
        follow();
        first.close();
        time.pass(500);
        store.create(rounds.name(rounds.last(0) + 1), new byte[0]);

        time.pass(500);
        assertThat(second.standby().status().problems().toString()).contains("is corrupt");
    }

    @Test
    void aSiteRemembersTheBranchOfEachFailoverAndVerifyNamesAnEarlierHistorysGap() throws IOException {
        List<String> histories = new ArrayList<>();
        for (String next : List.of("third", "fourth")) {
            follow();
            histories.add(backups().status().history());
            first.close();
            assertThat(second.promote(Promotion.Mode.NORMAL).join().isPlanned()).isFalse();
            second.close();
            first = second;
            second = machine(next);
            first.serve(true);
            time.pass(2_000);
        }

        BackupAdmin.Site site = backups().site();
        assertThat(site.branches()).extracting(BackupAdmin.Branch::history).isEqualTo(histories);
        BackupAdmin.Branch oldest = site.branches().get(0);
        var sibling = new BackupAdmin.Branch(oldest.history(), List.of(1L));
        assertThat(site.branchesFrom(oldest.history(), List.of())).containsExactly(oldest);
        assertThat(site.branchesFrom("other", List.of(sibling))).containsExactly(oldest, sibling);
        assertThat(site.branchesFrom("other", List.of())).isEmpty();

        files.put(rounds.name(rounds.last(0)), new byte[0]);
        assertThat(new BackupCatalog(store).verify(null, bytes -> {}).toString())
                .contains("--history " + oldest.history() + " --keep 0");
    }

    @Test
    void aSeedThatFailsAtItsEndIsRepeated() throws IOException {
        send("a");
        second.follow(second.storeFeed());
        Path obstacle = Files.createDirectory(second.data.resolve(DataFormat.FOLLOWING + AtomicFile.TEMPORARY_SUFFIX));
        awaitStatus("standby-behind");
        Files.delete(obstacle);

        awaitStatus("following");
        assertThat(second.keys()).containsExactly("a");
    }

    @Test
    void aFenceThatAnotherWriterOverwritesIsNoticedWhenItIsReadAgain() throws IOException {
        follow();
        String site = backups().site().id();
        first.close();
        CompletableFuture<Promotion.Result> promotion = second.standby().promote(Promotion.Mode.NORMAL);
        time.passUntil(5_000, () -> second.standby().phase() == StandbyPhase.DRAINING);
        var other = new Fence(site, rounds.history(), SiteState.newId(), rounds.history());
        files.put("fence-" + site, other.text().getBytes(StandardCharsets.US_ASCII));

        time.passUntil(20_000, promotion::isDone);
        assertThatThrownBy(promotion::join).hasMessageContaining("another standby");
    }

    @Test
    void aFenceIsTheLastRecordAndOnlyForItsOwnSite() {
        BackupAdmin backups = backups();
        String successor = SiteState.newId();
        assertThatThrownBy(() -> backups.fence("other", successor)).hasMessageContaining("the id of this site");
        assertThat(backups.fence(backups.site().id(), successor)).isEqualTo(successor);
        long end = backups.end().position();

        assertThat(backups.fence(backups.site().id(), SiteState.newId())).isEqualTo(successor);
        assertThat(first.send("a")).isFalse();
        assertThat(backups.end().position()).isEqualTo(end);
    }

    @Test
    void anOlderStandbyBlocksAHigherFeatureLevelUntilItIsSilentForDays() throws IOException {
        StandbyReports.write(store, "old", 6, time.nowMs());
        StandbyReports.write(store, "new", 7, time.nowMs());
        time.pass(2 * ContinuousBackup.AUDIT_MS);
        StateTable table = first.node().shard.catalog().table();

        assertThatThrownBy(() -> StandbyLevel.requireSupport(table, 7, time.nowMs()))
                .hasMessageContaining("upgrade the standby first");
        long laterMs = time.nowMs() + TimeUnit.DAYS.toMillis(5);
        StandbyLevel.requireSupport(table, 7, laterMs);
        assertThat(StandbyReports.lowestLevel(store, laterMs)).isZero();
    }

    @Test
    void aFencedSiteThatRestartsWritesNothingBesideItsSuccessor() throws IOException {
        follow();
        assertThat(second.promote(Promotion.Mode.PLANNED).join().isPlanned()).isTrue();
        first.close();
        second.close();
        second.serve(true);
        second.send("b");
        time.pass(10_000);
        second.close();
        Set<String> before = Set.copyOf(files.keySet());

        first.serve(true);
        time.pass(60_000);
        assertThat(first.backup().problems()).isEmpty();
        assertThatThrownBy(first.backup()::mayBackUp).hasMessageContaining("has replaced this one");
        assertThat(files.keySet()).isEqualTo(before);
    }

    @Test
    void aPromotionFencesNothingIfTheStandbyCannotFollow() throws IOException {
        follow();
        first.store.isDown = true;
        long last = rounds.last(0);
        var newer =
                new Round(true, DataFormat.CURRENT + 1, "", rounds.read(last).parts());
        store.create(rounds.name(last + 1), newer.encode());
        awaitStatus("feature level");

        assertThatThrownBy(second.promote(Promotion.Mode.NORMAL)::join).hasMessageContaining("nothing has changed");
        assertThat(Fence.all(store)).isEmpty();
    }

    @Test
    void aSiteWhoseDiskWasRolledBackBeginsANewHistoryAndTheStandbyKeepsWhatItHasLost() throws IOException {
        Path snapshot = folder.resolve("snapshot");
        first.copyTo(snapshot);
        send("lost");
        follow();
        first.close();
        first = machine("snapshot");
        first.serve(true);
        send("new");

        awaitStatus("set standby.history");
        assertThatThrownBy(second.promote(Promotion.Mode.NORMAL)::join).hasMessageContaining("nothing has changed");
        second.close();
        second.follow(Feed.ofStore(() -> store, backups().status().history(), time::nowMs));
        awaitStatus("following");
        assertThat(second.keys()).containsExactly("new");
        assertThat(keysIn(
                        StandbyDirectory.diverged(second.data, rounds.history()).get(0)))
                .containsExactly("lost");
    }
}
