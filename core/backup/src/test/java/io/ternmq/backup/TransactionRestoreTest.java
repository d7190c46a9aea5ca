package io.ternmq.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.backup.standby.Feed;
import io.ternmq.backup.standby.Promotion;
import io.ternmq.backup.standby.StandbyPhase;
import io.ternmq.log.LogSettings;
import io.ternmq.log.recovery.LogAssembler;
import io.ternmq.protocol.member.PendingOffset;
import io.ternmq.protocol.send.ProducerEpoch;
import io.ternmq.protocol.send.ProducerSequence;
import io.ternmq.protocol.send.ProducerTransaction;
import io.ternmq.protocol.send.TransactionalId;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.command.AppendRule;
import io.ternmq.shard.dedup.ProducerBatchRule;
import io.ternmq.shard.participant.Participant;
import io.ternmq.shard.record.CommittedOffset;
import io.ternmq.shard.record.OffsetsCommitted;
import io.ternmq.shard.record.TransactionBegun;
import io.ternmq.shard.record.TransactionEnded;
import io.ternmq.shard.record.TransactionExtended;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs two-phase commits step by step in shards with their own clocks, and cuts them between the steps. */
@Tag("slow")
class TransactionRestoreTest {
    private static final String TOPIC = "accounts";
    private static final long START_MS = 1_700_000_000_000L;
    private static final long STEP_MS = 1_000;

    private final List<AtomicLong> clocks = new ArrayList<>();
    private final List<BackedUpNode> shards = new ArrayList<>();
    private final Deque<Runnable> steps = new ArrayDeque<>();
    private BackupStore store;
    private int restoreCount;

    @TempDir
    private Path folder;

    /** Its size is a power of two, so a shard's number of messages tells which transactions it has committed. */
    private final class Transaction {
        private final int size;
        private final ProducerTransaction id;
        private final StateKey<PendingOffset> offset;
        private long decisionPosition;

        Transaction(int size) {
            this.size = size;
            this.id = new ProducerTransaction("id" + size, size, 0, 1, START_MS);
            this.offset = PendingOffset.STORED.key(Integer.toString(size), "g" + size, TOPIC, "0");
        }

        void write() {
            store(TransactionalId.Phase.ONGOING);
            for (BackedUpNode node : shards) {
                node.change(decision -> Participant.begin(decision, id));
                var rule = new ProducerBatchRule(
                        node.shard.producerSequences(),
                        AppendRule.NONE,
                        node.shard.catalog().topic(TOPIC),
                        0,
                        new ProducerSequence(size, 0, 0),
                        size);
                rule.setTransactional(true);
                node.sendBatch(TOPIC, size, rule);
                node.change(decision -> decision.put(offset, new PendingOffset(1, size, -1, "")));
            }
        }

        void decide() {
            decisionPosition = store(TransactionalId.Phase.PREPARE_COMMIT);
            end(0, true);
        }

        long store(TransactionalId.Phase phase) {
            var position = new AtomicLong();
            shards.get(0).change(decision -> {
                decision.put(
                        TransactionalId.STORED.key(id.transactionalId()),
                        new TransactionalId(
                                new ProducerEpoch(id.producerId(), 0),
                                null,
                                phase,
                                1,
                                2,
                                0,
                                0,
                                new TransactionalId.Open(id, Map.of(), Set.of(), 0),
                                "shop"));
                position.set(decision.lastRecordPosition());
            });
            return position.get();
        }

        void end(int shard, boolean isCommit) {
            shards.get(shard).change(decision -> {
                decision.delete(offset);
                if (isCommit) {
                    decision.append(new OffsetsCommitted(List.of(new CommittedOffset("g" + size, TOPIC, 0, size))));
                }
                assertThat(Participant.end(decision, size, 1, isCommit, decisionPosition))
                        .isTrue();
            });
        }
    }

    @AfterEach
    void close() {
        shards.forEach(BackedUpNode::close);
    }

    /** The arguments are the steps that are done when each shard is pinned. All are done before the extensions. */
    @ParameterizedTest
    @CsvSource({"0,0,3,2", "1,2,6,2", "0,1,7,6", "2,9,10,6"})
    void aBackupHasWhatShardZeroHadDecided(int atShard2, int atShard1, int atShard0, int expected) throws IOException {
        open(Long.MAX_VALUE, 0, 0, 0);
        planSteps();
        int[] counts = {atShard2, atShard1 - atShard2, atShard0 - atShard1, steps.size() - atShard0, 0};

        backUp(pin -> run(counts[pin]));

        assertThat(committed(restore(Restore.EVERYTHING))).containsExactly(expected, expected, expected);
    }

    /** As above, for the ends of a round. The standby restarts before its promotion. */
    @ParameterizedTest
    @CsvSource({"0,0,3,2", "1,2,6,2", "0,1,7,6", "2,9,10,6", "2,2,2,0"})
    void aPromotedStandbyHasWhatShardZeroHadDecided(int atShard2, int atShard1, int atShard0, int expected)
            throws IOException {
        open(Long.MAX_VALUE, 0, 0, 0);
        shards.get(0).admin.backups().follow(store.location(), 0);
        backUp(pin -> {});
        planSteps();
        var counts = new ArrayDeque<>(
                List.of(atShard2, atShard1 - atShard2, atShard0 - atShard1, steps.size() - atShard0, 0));
        var server = shards.get(0)
                .observed(call -> run(call.operation().name().equals("backups.end") ? counts.remove() : 0), shards);
        var rounds = new StoredRounds(store, server.backups().status().history());
        assertThat(new RoundWriter(rounds, clocks.get(0)::get, () -> false, Long.MAX_VALUE).write(server))
                .isEqualTo(RoundWriter.Result.CURRENT);
        assertThat(committed(restore(Restore.EVERYTHING))).containsOnly(expected);

        Path data = folder.resolve("standby");
        var time = new SimulatedTime();
        time.clock.set(clocks.get(0).get());
        try (var machine = new SimulatedMachine(data, null, time)) {
            machine.follow(Feed.ofStore(() -> store, "", time::nowMs));
            assertThat(time.passUntil(5_000, () -> machine.standby().phase() == StandbyPhase.FOLLOWING))
                    .isTrue();
        }
        store.delete(store.list(StoredRounds.PREFIX).keySet());
        try (var machine = new SimulatedMachine(data, null, time)) {
            machine.follow(Feed.ofStore(() -> store, "", time::nowMs));
            assertThat(machine.promote(Promotion.Mode.FORCED).join().isPlanned())
                    .isFalse();
        }

        assertThat(committed(data)).containsOnly(expected);
    }

    @ParameterizedTest
    @CsvSource({"0,0,0,3,2", "0,9,9,3,2", "0,9,9,6,2", "0,9,2,7,6", "4,0,9,4,2", "9,9,0,8,6", "9,0,9,8,2"})
    void aRestorePointHasWhatAnyShardHadCommittedByItsOwnClock(
            int ahead0, int ahead1, int ahead2, int step, int expected) throws IOException {
        open(Long.MAX_VALUE, ahead0, ahead1, ahead2);
        planSteps();
        run(steps.size());
        backUp(pin -> {});

        Restore restore = restore(START_MS + step * STEP_MS);

        assertThat(committed(restore)).containsExactly(expected, expected, expected);
        assertThat(restore.warnings().isEmpty()).isEqualTo(ahead0 + ahead1 + ahead2 == 0);
    }

    @Test
    void aLaterCheckpointLeaksNoCommitAndTheNextBackupContinues() throws IOException {
        open(Long.MAX_VALUE, 0, 0, 0);
        planSteps();
        run(2);
        backUp(pin -> {
            if (pin == 3) {
                run(steps.size());
                shards.get(1).put("filler", 20);
                shards.get(1).awaitCheckpoint();
            }
        });
        assertThat(committed(restore(Restore.EVERYTHING))).containsOnly(0);

        backUp(pin -> {});

        assertThat(committed(restore(Restore.EVERYTHING))).containsOnly(6);
    }

    @Test
    void aBackupFailsIfRetentionHasDeletedItsExtension() throws IOException {
        open(32 * 1024, 0, 0);
        new Transaction(2).store(TransactionalId.Phase.EMPTY);
        BackedUpNode other = shards.get(1);

        assertThatThrownBy(() -> backUp(pin -> {
                    if (pin == 2) {
                        deleteLog(other);
                    }
                }))
                .hasMessageStartingWith("shard 1 no longer has its log");
    }

    @ParameterizedTest
    @ValueSource(ints = {TransactionBegun.KIND, TransactionExtended.KIND, TransactionEnded.KIND})
    void aSalvageHidesAndListsMessagesWhoseOutcomeIsLost(int kind) throws IOException {
        open(Long.MAX_VALUE, 0);
        var damaged = new Transaction(2);
        damaged.write();
        damaged.end(0, kind != TransactionExtended.KIND);
        var intact = new Transaction(4);
        intact.write();
        intact.decide();
        backUp(pin -> {});
        corruptFirst(kind);

        Path data = folder.resolve("salvaged");
        List<String> missing = restore(Restore.EVERYTHING).salvaging(true).into(data, options());

        assertThat(missing)
                .filteredOn(line -> line.contains("topic " + TOPIC))
                .isNotEmpty()
                .allMatch(line -> line.matches(".*outcome.*, offsets? (0|1|0 to 1); it counts as aborted"));
        assertThat(missing).last().asString().contains("a part of each Kafka transaction");
        try (var node = new BackedUpNode(data, clocks.get(0), Long.MAX_VALUE)) {
            assertThat(node.readableCount(TOPIC)).isEqualTo(4);
        }
    }

    private static void deleteLog(BackedUpNode node) {
        long end = node.shard.stats().committedPosition();
        await().atMost(Duration.ofMinutes(2)).pollInSameThread().until(() -> {
            node.putUntilTrimmed(node.shard.stats().committedPosition());
            try (var pin = node.shard.pinLog()) {
                return pin.extents().get(0).begin() > end;
            }
        });
    }

    /** Changes two bytes, since one would be corrected, and drops the checkpoints, which may know the outcome. */
    private void corruptFirst(int kind) throws IOException {
        BackupManifest manifest =
                BackupManifest.read(store, BackupManifest.ids(store).get(0));
        var image = manifest.shards().get(0);
        image.bases().removeIf(base -> base.position() > 0);
        manifest.write(store);
        for (BackupPiece piece : image.log()) {
            byte[] bytes = piece.read(store);
            int before = LogAssembler.takeWhile(image.logId(), piece.position(), bytes, entry -> {
                entry.beginRows();
                while (entry.nextRow()) {
                    if (entry.kind() == kind) {
                        bytes[entry.recordIndex() + 14] ^= 1;
                        bytes[entry.recordIndex() + 20] ^= 1;
                        return false;
                    }
                }
                return true;
            });
            if (before < bytes.length) {
                store.put(piece.name(), bytes, bytes.length);
                return;
            }
        }
    }

    private void open(long retentionBytes, int... stepsAhead) throws IOException {
        for (int ahead : stepsAhead) {
            var clock = new AtomicLong(START_MS);
            var node = new BackedUpNode(
                    folder.resolve("shard" + shards.size()),
                    clock,
                    new LogSettings.RetentionPolicy(Long.MAX_VALUE, retentionBytes),
                    7 + shards.size());
            clocks.add(clock);
            shards.add(node);
            node.change(decision -> decision.ensureTopic(TopicConfig.of(TOPIC, 1)));
            clock.addAndGet(ahead * STEP_MS);
        }
        store = BackupStore.of(folder.resolve("backups").toString(), clocks.get(0)::get);
    }

    private void planSteps() {
        var first = new Transaction(2);
        var second = new Transaction(4);
        steps.add(second::write);
        steps.add(first::write);
        steps.add(first::decide); // step 3
        steps.add(() -> first.end(1, true));
        steps.add(() -> first.end(2, true));
        steps.add(() -> first.store(TransactionalId.Phase.COMPLETE_COMMIT));
        steps.add(second::decide); // step 7
        steps.add(() -> second.end(2, true));
        steps.add(() -> second.end(1, true));
        steps.add(() -> second.store(TransactionalId.Phase.COMPLETE_COMMIT));
    }

    private void run(int count) {
        for (int i = 0; i < count; i++) {
            clocks.forEach(clock -> clock.addAndGet(STEP_MS));
            steps.remove().run();
        }
    }

    private void backUp(IntConsumer beforePin) throws IOException {
        var pins = new AtomicInteger();
        var server = shards.get(0)
                .observed(
                        call -> {
                            if (call.operation().name().equals("backups.pin")) {
                                beforePin.accept(pins.getAndIncrement());
                            }
                        },
                        shards);
        assertThat(shards.get(0).backUp(server, store, 0).warning()).isNull();
    }

    private Restore restore(long untilMs) throws IOException {
        return Restore.of(store, new Restore.Request(null, null, untilMs, true, Long.MAX_VALUE));
    }

    private Restore.Options options() {
        return new Restore.Options(new byte[0], 0, clocks.get(0)::get, bytes -> {});
    }

    /** Returns each shard's number of readable messages, after checking that its offsets agree and nothing is open. */
    private List<Integer> committed(Restore restore) throws IOException {
        Path data = folder.resolve("restored" + restoreCount++);
        assertThat(restore.into(data, options())).isEmpty();
        return committed(data);
    }

    private List<Integer> committed(Path data) throws IOException {
        List<Integer> counts = new ArrayList<>();
        for (int number = 0; number < shards.size(); number++) {
            try (var node =
                    new BackedUpNode(Restore.shardDirectory(data, number), clocks.get(number), Long.MAX_VALUE)) {
                var offsets = new AtomicLong();
                var leftovers = new AtomicInteger();
                node.change(decision -> {
                    var state = decision.state();
                    List.of("g2", "g4")
                            .forEach(group -> offsets.addAndGet(
                                    Math.max(0, state.progress().get(group, TOPIC, 0))));
                    leftovers.set(state.producerTransactions().all().size()
                            + state.table().count(TransactionalId.STORED)
                            + state.table().count(PendingOffset.STORED));
                });
                counts.add(node.readableCount(TOPIC));
                assertThat(offsets).hasValue(node.readableCount(TOPIC));
                assertThat(leftovers).hasValue(0);
            }
        }
        return counts;
    }
}
