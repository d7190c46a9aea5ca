package io.ternmq.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.backup.standby.Feed;
import io.ternmq.backup.standby.Promotion;
import io.ternmq.backup.standby.Standby;
import io.ternmq.backup.standby.StandbyDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * The life of a site with two standbys, copies of its data and a store that misbehaves, until a standby replaces it.
 * The operator does what the manual says. The rules:
 *
 * <ol>
 *   <li>A healthy backup can be restored, up to its stated lag, and {@code verify} fails whenever a restore does.
 *   <li>A standby that says {@code following} has everything up to its stated lag, and can be promoted.
 *   <li>A rejected promotion leaves the first site serving, and nothing that a site has is lost after a fence.
 *   <li>A copy of the site never gets into its backup, and one site accepts sends in the end.
 *   <li>One slow or failed request costs seconds.
 * </ol>
 */
final class SiteSimulation implements AutoCloseable {
    /** After this time without a fault, everything must be healthy again. */
    private static final long RECOVERY_MS = 90_000;

    private final Path folder;
    private final Random random;
    private final SimulatedTime time = new SimulatedTime();
    private final NavigableMap<String, byte[]> files = new TreeMap<>();
    private final List<SimulatedMachine> machines = new ArrayList<>();
    private final List<String> program = new ArrayList<>();
    /** The acknowledged sends that the serving site must have, and their times. */
    private final Map<String, Long> sent = new LinkedHashMap<>();

    private final SimulatedMachine first;
    private final List<SimulatedMachine> standbys;
    private final boolean hasStore;

    private SimulatedMachine serving;
    private boolean isBusy = true;
    private boolean checksStandbys = true;
    private boolean isPromoted;
    private int count;

    SiteSimulation(long seed, Path folder) {
        this.folder = folder;
        this.random = new Random(new SplittableRandom(seed).nextLong());
        this.hasStore = random.nextInt(6) > 0;
        this.first = machine("first");
        this.standbys = List.of(machine("second"), machine("third"));
        this.serving = first;
    }

    List<String> program() {
        return program;
    }

    private void note(String step) {
        program.add(time.nowMs() % 1_000_000 + " " + step);
    }

    private SimulatedMachine machine(String name) {
        var machine = new SimulatedMachine(folder.resolve(name), new SimulatedStore(files, time, random), time);
        machines.add(machine);
        return machine;
    }

    private <T> T oneOf(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    private Feed feed(SimulatedMachine standby) {
        return hasStore ? standby.storeFeed() : first.directFeed();
    }

    void run() throws IOException {
        first.serve(hasStore);
        for (SimulatedMachine standby : standbys) {
            standby.follow(feed(standby));
            time.pass(random.nextInt(1, 2_000));
        }
        time.repeat(() -> true, this::send);
        time.repeat(() -> true, this::checkStandbys);
        awaitHealth();
        for (int left = random.nextInt(1, 4); left > 0; left--) {
            isBusy = random.nextInt(3) > 0;
            time.pass(random.nextInt(4_000));
            oneOf(hasStore ? storeIncidents() : List.<Restore.Step>of(this::restartSite, this::restartStandby))
                    .run();
            if (left == 1 || random.nextBoolean()) {
                awaitHealth();
                checkRestore();
            }
        }
        isBusy = random.nextInt(4) > 0;
        time.pass(random.nextInt(4_000));
        List<Restore.Step> ends = hasStore
                ? List.of(this::switchOver, this::failOver, this::promoteAfterDamage, this::loseFirstStandby)
                : List.of(this::switchOver, this::failOverWithoutStore);
        oneOf(ends).run();
        checkOneSiteServes();
    }

    private List<Restore.Step> storeIncidents() {
        return List.of(
                this::disturbOneRequest,
                this::cutOffSite,
                this::unmount,
                this::damageFile,
                this::damageFile,
                this::restartSite,
                this::restartStandby,
                this::takeBackups,
                () -> startCopy(false),
                () -> startCopy(true));
    }

    private long send() {
        String key = "real-" + count++;
        if (isBusy && serving.send(key)) {
            sent.put(key, time.nowMs());
        }
        return random.nextInt(200, 1_500);
    }

    private List<String> sentBefore(long timeMs) {
        return sent.keySet().stream().filter(key -> sent.get(key) < timeMs).toList();
    }

    private static void assertHas(String what, Set<String> keys, Collection<String> expected) {
        assertThat(expected.stream().filter(key -> !keys.contains(key)))
                .as("sends that %s lacks", what)
                .isEmpty();
        assertThat(keys).as("the sends in %s", what).noneMatch(key -> key.startsWith("test"));
    }

    private long checkStandbys() {
        for (SimulatedMachine machine : standbys) {
            if (checksStandbys
                    && machine.standby() != null
                    && machine.standby().status().isHealthy()) {
                long lagMs = machine.standby().status().lagMs();
                assertHas("a standby with a lag of " + lagMs, machine.keys(), sentBefore(time.nowMs() - lagMs));
            }
        }
        return 700;
    }

    private boolean isHealthy() {
        return (!hasStore
                        || (serving.backup().problems().isEmpty()
                                && serving.backup().lagMs() < 1_000))
                && standbys.stream()
                        .map(SimulatedMachine::standby)
                        .filter(Objects::nonNull)
                        .allMatch(standby ->
                                standby.status().isHealthy() && standby.status().lagMs() < SiteTiming.HEARTBEAT_MS);
    }

    private void awaitHealth() {
        assertThat(time.passUntil(RECOVERY_MS, this::isHealthy))
                .as(() -> "healthy again, with " + (hasStore ? serving.backup().problems() : "") + " and "
                        + standbys.stream()
                                .map(SimulatedMachine::standby)
                                .filter(Objects::nonNull)
                                .map(Standby::status)
                                .toList())
                .isTrue();
    }

    private SimulatedStore operatorsStore() {
        return new SimulatedStore(files, time, random);
    }

    /** Returns false if the restore fails. */
    private boolean restore(Path data, String history) {
        try {
            var request = new Restore.Request(history, null, Restore.EVERYTHING, false, Long.MAX_VALUE);
            Restore.of(operatorsStore(), request)
                    .into(data, new Restore.Options(new byte[0], 0, time::nowMs, bytes -> {}));
            return true;
        } catch (IOException failure) {
            note("a restore fails: " + failure.getMessage());
            return false;
        }
    }

    private Set<String> keysIn(Path data) throws IOException {
        try (var opened = new BackedUpNode(data, time.clock, Long.MAX_VALUE)) {
            return opened.keys();
        }
    }

    /** Does not name the history while there has been no promotion, so a second one fails it. */
    private void checkRestore() throws IOException {
        if (hasStore) {
            Path data = folder.resolve("restored-" + count++);
            long lagMs = serving.backup().lagMs();
            String history = isPromoted ? serving.backups().status().history() : null;
            assertThat(restore(data, history))
                    .as("a restore of a healthy backup")
                    .isTrue();
            assertHas("a restore with a lag of " + lagMs, keysIn(data), sentBefore(time.nowMs() - lagMs));
            Restore.deleteTree(data);
        }
    }

    private void disturb(SimulatedStore store) {
        if (random.nextBoolean()) {
            store.untilStall = random.nextInt(8);
        } else {
            store.untilFailure = random.nextInt(8);
        }
    }

    private void disturbOneRequest() {
        note("one request of the site stalls or fails");
        awaitHealth();
        disturb(first.store);
        first.store.cachesNotFound = random.nextBoolean();
        oneOf(standbys).store.cachesNotFound = random.nextBoolean();
        assertThat(time.passUntil(10_000, () -> first.backup().lagMs() > SimulatedStore.STALL_MS + 1_500))
                .as("a long lag")
                .isFalse();
    }

    private void cutOffSite() throws IOException {
        note("the site cannot reach the store");
        awaitHealth();
        first.store.isDown = true;
        time.pass(random.nextInt(1_000, 8_000));
        if (random.nextBoolean()) {
            note("it restarts");
            first.close();
            first.serve(true);
        }
        time.pass(random.nextInt(100, 25_000));
        checkRestore();
        first.store.isDown = false;
    }

    private void unmount() {
        long ms = random.nextInt(1_000, random.nextBoolean() ? 5_000 : 25_000);
        note("the site's store is empty for " + ms + " ms");
        first.store.files = new TreeMap<>();
        time.pass(ms);
        first.store.files = files;
        time.pass(SiteTiming.HEARTBEAT_MS + 3 * ContinuousBackup.AUDIT_MS / 2);
    }

    /** Prefers the newest rounds, which the standbys have not read yet. */
    private void damage() {
        List<String> rounds = List.copyOf(
                files.subMap(StoredRounds.PREFIX, StoredRounds.PREFIX + "~").keySet());
        String name = random.nextInt(4) == 0
                ? oneOf(List.copyOf(files.keySet()))
                : oneOf(rounds.subList(Math.max(0, rounds.size() - random.nextInt(1, 8)), rounds.size()));
        byte[] bytes = files.remove(name).clone();
        boolean isLost = bytes.length == 0 || random.nextBoolean();
        if (!isLost) {
            bytes[random.nextInt(bytes.length)] ^= 1;
            files.put(name, bytes);
        }
        note("the store " + (isLost ? "loses " : "corrupts ") + name);
    }

    private void damageUnread(SimulatedMachine standby) {
        standby.store.isDown = true;
        time.pass(random.nextInt(3_000));
        damage();
        standby.store.isDown = false;
    }

    /** Does what {@code tern backup verify} does. No other reader may ever meet a corrupt file. */
    private boolean verify() {
        try {
            var catalog = new BackupCatalog(operatorsStore());
            List<BackupCatalog.Checked> backups = catalog.verify(null, bytes -> {});
            var _ = catalog.markCorrupt();
            return backups.stream().allMatch(backup -> backup.problems().isEmpty());
        } catch (IOException failure) {
            return false;
        }
    }

    private void damageFile() throws IOException {
        damageUnread(oneOf(standbys));
        Path data = folder.resolve("restored-" + count++);
        boolean isVerified = verify();
        assertThat(restore(data, null) || !isVerified)
                .as("verify fails if a restore does")
                .isTrue();
        Restore.deleteTree(data);
        time.pass(ContinuousBackup.AUDIT_MS + SiteTiming.SILENCE_MS);
    }

    private void restartSite() throws IOException {
        note("the site restarts");
        first.close();
        time.pass(random.nextInt(20_000));
        first.serve(hasStore);
    }

    private void restartStandby() throws IOException {
        SimulatedMachine standby = oneOf(standbys);
        note(standby.data.getFileName() + " restarts");
        standby.close();
        if (hasStore && random.nextBoolean()) {
            takeBackups();
        }
        time.pass(random.nextInt(10_000));
        standby.follow(feed(standby));
    }

    private void takeBackups() {
        note("the site takes backups, and prunes");
        for (int left = random.nextInt(1, 4); left > 0; left--) {
            first.requestBackup();
            time.pass(6_000);
        }
    }

    private void startCopy(boolean isRestored) throws IOException {
        note("a " + (isRestored ? "restored server" : "clone") + " starts with the site's settings");
        awaitHealth();
        SimulatedMachine copy = machine("copy-" + count++);
        if (isRestored) {
            assertThat(restore(copy.data, null)).isTrue();
        } else {
            first.copyTo(copy.data);
        }
        copy.serve(true);
        assertThat(copy.send("test-" + count++)).isTrue();
        if (random.nextBoolean()) {
            disturb(oneOf(List.of(first, copy)).store);
        }
        copy.requestBackup();
        boolean staysLong = random.nextBoolean();
        assertThat(time.passUntil(
                        staysLong ? 25_000 : random.nextInt(8_000),
                        () -> !first.backup().problems().isEmpty()))
                .as("a problem of the site")
                .isFalse();
        if (staysLong) {
            assertThat(copy.backup().problems().toString()).contains("another server");
        }
        copy.close();
    }

    /** Returns null if the promotion is rejected. The promoted standby then serves. */
    private Promotion.Result promote(SimulatedMachine machine, Promotion.Mode mode) throws IOException {
        note(machine.data.getFileName() + " is promoted, " + mode + ": "
                + machine.standby().status());
        CompletableFuture<Promotion.Result> result = machine.promote(mode);
        note(result.handle((done, failure) -> String.valueOf(done == null ? failure : done))
                .join());
        if (result.isCompletedExceptionally()) {
            return null;
        }
        checksStandbys = false; // the other standby rightly has sends that the new site lacks
        machine.close();
        machine.serve(hasStore);
        serving = machine;
        isPromoted = true;
        return result.join();
    }

    /** Promotes a standby that says {@code following}, while one request may stall or fail. */
    private Promotion.Result promoteHealthy(SimulatedMachine standby, Promotion.Mode mode) throws IOException {
        boolean isDisturbed = hasStore && random.nextBoolean();
        if (isDisturbed) {
            disturb(oneOf(List.of(first, standby)).store);
        }
        assertThat(standby.standby().status().state()).isEqualTo("following");
        long beginMs = time.nowMs();
        long lagMs = standby.standby().status().lagMs();
        Promotion.Result result = promote(standby, mode);
        assertThat(result).as("the promotion of a standby that follows").isNotNull();
        assertThat(time.nowMs() - beginMs).as("its time").isLessThan(isDisturbed ? 13_000 : 10_000);
        assertHas("the promoted site", standby.keys(), sentBefore(beginMs - lagMs));
        return result;
    }

    private void switchOver() throws IOException {
        SimulatedMachine standby = hasStore ? oneOf(standbys) : standbys.get(0);
        assertThat(promoteHealthy(standby, oneOf(List.of(Promotion.Mode.values())))
                        .isPlanned())
                .as("a planned switch, since the first site runs")
                .isTrue();
        assertHas("the promoted site", standby.keys(), sent.keySet());
        if (!hasStore) {
            assertThat(promote(standbys.get(1), Promotion.Mode.NORMAL)).isNull();
        }
    }

    private void failOver() throws IOException {
        boolean isKilled = random.nextBoolean();
        note(isKilled ? "the site is killed" : "the site is cut off");
        first.store.isDown = true;
        time.pass(random.nextInt(2_000));
        if (isKilled) {
            first.close();
        }
        var _ = promoteHealthy(oneOf(standbys), Promotion.Mode.NORMAL);
        first.store.isDown = false;
        if (isKilled && random.nextBoolean()) {
            first.serve(true);
        }
        time.pass(10_000);
        assertThat(first.send("late")).as("a send to the replaced site").isFalse();
        bringBack(first);
    }

    /** Starts a replaced site as a standby, and takes the sends that only its tail has out of those expected. */
    private void bringBack(SimulatedMachine old) throws IOException {
        note(old.data.getFileName() + " returns as a standby");
        old.close();
        old.store.untilFailure = -1; // the operator would repeat the command
        old.follow(old.storeFeed());
        assertThat(time.passUntil(RECOVERY_MS, () -> old.standby().status().isHealthy()))
                .as(() -> old.standby().status().toString())
                .isTrue();
        Set<String> keys = new HashSet<>(serving.keys());
        for (Path tail : StandbyDirectory.list(old.data, "diverged-.*")) {
            keys.addAll(keysIn(tail));
        }
        assertHas("the new site with the old one's tail", keys, sent.keySet());
        sent.keySet().retainAll(serving.keys());
    }

    /** The first site runs, so nothing may be lost, whenever the standby meets the damage. */
    private void promoteAfterDamage() throws IOException {
        SimulatedMachine standby = oneOf(standbys);
        boolean isBeforeCommand = random.nextBoolean();
        if (isBeforeCommand) {
            standby.store.isDown = true;
            isBusy = true;
            time.pass(2_000);
            damageUnread(standby);
        } else {
            time.after(random.nextInt(2_000), this::damage);
        }
        for (int tries = 1; promote(standby, Promotion.Mode.NORMAL) == null; tries++) {
            assertThat(tries).as("rejected promotions").isLessThan(5);
            assertThat(isBeforeCommand && !Fence.all(operatorsStore()).isEmpty())
                    .as("a fence of a promotion that could not succeed")
                    .isFalse();
            time.pass(2 * ContinuousBackup.AUDIT_MS);
        }
        assertHas("the promoted site", standby.keys(), sent.keySet());
        time.pass(2_000);
        var _ = verify();
        time.pass(ContinuousBackup.AUDIT_MS + 2 * SiteTiming.SILENCE_MS);
    }

    /** One standby is lost for good after its fence. The other one, or the fenced site itself, takes its place. */
    private void loseFirstStandby() throws IOException {
        note("a standby is lost after its fence");
        boolean isSiteLost = random.nextBoolean();
        if (isSiteLost) {
            first.close();
        }
        SimulatedMachine lost = standbys.get(0);
        var _ = lost.standby().promote(Promotion.Mode.NORMAL);
        assertThat(time.passUntil(
                        5_000, () -> !files.subMap("fence-", "fence-~").isEmpty()))
                .isTrue();
        lost.close();
        time.pass(12_000);
        SimulatedMachine heir = isSiteLost || random.nextBoolean() ? standbys.get(1) : first;
        if (heir == first) {
            first.close();
            first.follow(first.storeFeed());
            time.pass(2_000);
        }
        assertThat(heir.standby().status().problems().toString()).contains("fenced");
        assertThat(promote(heir, Promotion.Mode.NORMAL)).isNull();
        assertThat(promote(heir, Promotion.Mode.FORCED)).isNotNull();
        if (heir != first) {
            bringBack(first);
        }
        assertHas("the promoted site", heir.keys(), sent.keySet());
    }

    private void failOverWithoutStore() throws IOException {
        note("the site is killed");
        assertThat(standbys.stream().map(machine -> machine.standby().status().state()))
                .containsExactly("following", "spare");
        first.close();
        assertThat(promote(standbys.get(1), Promotion.Mode.NORMAL)).isNull();
        assertThat(promote(standbys.get(0), Promotion.Mode.NORMAL)).isNotNull();
        assertThat(promote(standbys.get(1), Promotion.Mode.NORMAL)).isNull();
        assertHas("the promoted site", serving.keys(), sentBefore(time.nowMs() - 20_000));
    }

    private void checkOneSiteServes() throws IOException {
        isBusy = true;
        time.pass(5_000);
        assertThat(machines.stream().filter(machine -> machine.send("last")).map(machine -> machine.data))
                .containsExactly(serving.data);
        if (hasStore) {
            time.pass(SiteTiming.SILENCE_MS);
            awaitHealth();
            checksStandbys = true;
            time.pass(2_000);
            checkRestore();
        }
    }

    @Override
    public void close() throws IOException {
        for (SimulatedMachine machine : machines) {
            machine.close();
        }
    }
}
