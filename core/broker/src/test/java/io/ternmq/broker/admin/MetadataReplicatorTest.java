package io.ternmq.broker.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.protocol.receive.RetryPolicy;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.catalog.Deletion;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.catalog.TopicTemplate;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.record.CommittedOffset;
import io.ternmq.shard.state.Progress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.agrona.concurrent.SystemEpochClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two real shards, the second of which replicates the topics and groups of the first. */
@Tag("slow")
class MetadataReplicatorTest {
    @TempDir
    private Path folder;

    private OpenShard first;
    private OpenShard second;

    @BeforeEach
    void open() {
        first = new OpenShard(folder.resolve("first"), 0);
        second = new OpenShard(folder.resolve("second"), 1);
        first.join(second);
    }

    @AfterEach
    void close() {
        second.close();
        first.close();
    }

    @Test
    void creationsAndUpdatesAreReplicated() {
        put(first, "orders", 4);
        first.run(admin -> admin.groups().put(GroupConfig.of("billing")));
        replicate();
        assertThat(queues("orders")).isEqualTo(4);
        assertThat(second.catalog().group("billing")).isEqualTo(GroupConfig.of("billing"));
        assertThat(second.catalog().topic("%RETRY%billing")).isNotNull();

        put(first, "orders", 6);
        replicate();
        assertThat(queues("orders")).isEqualTo(6);
    }

    /** Without them, the shard would create the group with the defaults, and deliver out of order. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aNewShardGetsTheSettingsOfGroupsBeforeATopic(boolean isPushed) {
        var ordered = new GroupConfig("billing", true, true, true, 1, 3, true, Map.of(), RetryPolicy.CLASSIC);
        put(first, "orders", 2);
        first.run(admin -> admin.groups().put(ordered));
        first.run(admin -> admin.groups().put(GroupConfig.of("plain")));

        apply(isPushed ? pushed("orders") : snapshot());

        assertThat(second.catalog().group("billing")).isEqualTo(ordered);
        assertThat(queueNo("%RETRY%billing")).as("the order of creation").isLessThan(queueNo("orders"));
        assertThat(pushed("orders").groups()).as("a later push").isEmpty();
    }

    @Test
    void aDeletionIsAppliedOnce() {
        put(first, "orders", 4);
        replicate();
        delete("orders");
        MetadataSnapshot repeated = pushed();
        replicate();
        assertThat(second.catalog().topic("orders")).isNull();

        put(second, "orders", 2);
        replicate();
        apply(repeated);

        assertThat(queues("orders")).as("created in this shard alone").isEqualTo(2);
    }

    @Test
    void aNameCannotBeUsedAgainUntilEveryShardHasAppliedItsDeletion() {
        put(first, "orders", 1);
        first.run(admin -> admin.groups().put(GroupConfig.of("billing")));
        replicate();
        int before = queueNo("orders");
        delete("orders");
        first.run(admin -> admin.groups().remove("billing", true));
        finish();

        assertRejected(() -> put(first, "orders", 1), ErrorCode.BUSY);
        assertRejected(() -> first.run(admin -> admin.groups().put(GroupConfig.of("billing"))), ErrorCode.BUSY);

        replicate();
        finish();
        put(first, "orders", 1);
        replicate();
        assertThat(queueNo("orders")).isNotEqualTo(before);
        assertThat(Deletion.unfinished(first.catalog().table())).isEmpty();
    }

    @Test
    void aDeletionFromBeforeTheShardExistedIsNotRepeatedByAReplicaThatRemembersIt() {
        put(first, "orders", 1);
        first.run(admin -> admin.shard().<Boolean>execute(outcome -> StateCommands.deleteTopic("orders", outcome)));
        put(first, "orders", 1);
        MetadataSnapshot remembering = snapshot();
        first.restart();
        assertThat(snapshot().deletions()).isEmpty();
        replicate();
        int before = queueNo("orders");

        apply(remembering);

        assertThat(queueNo("orders")).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aNewShardGetsTheRetentionOfDeadLettersOnce(boolean hasDeadLetters) {
        TopicConfig plain = TopicTemplate.deadLetterTopic("billing");
        var kept = new TopicConfig(plain.name(), 1, 1, plain.permission(), false, Map.of("retention.time", "90d"));
        first.run(admin -> admin.topics().put(kept));
        if (hasDeadLetters) {
            put(second, plain.name(), 1);
        }

        replicate();
        assertThat(topic(plain.name()).config()).isEqualTo(kept);

        second.run(admin -> admin.topics().remove(plain.name()));
        replicate();
        assertThat(second.catalog().topic(plain.name())).isNull();
    }

    @Test
    void aDeletionSurvivesARestartOfTheMetadataShard() {
        put(first, "orders", 1);
        replicate();
        delete("orders");
        first.restart();

        replicate();

        assertThat(second.catalog().topic("orders")).isNull();
    }

    @Test
    void aTopicThatOnlyAnotherShardHasIsDeletedToo() {
        put(second, "orders", 1);
        delete("orders");
        replicate();

        assertThat(second.catalog().topic("orders")).isNull();
        first.restart(); // replays the deletion of a topic that it never had
    }

    @Test
    void anInvalidNameGetsNoTombstone() {
        delete("x".repeat(1_000));

        assertThat(unfinished()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aGroupsOffsetsAreDeletedOnlyOnRequest(boolean withOffsets) {
        put(first, "orders", 1);
        first.run(admin -> admin.groups().put(GroupConfig.of("billing")));
        replicate();
        var offsets = List.of(new CommittedOffset("billing", "orders", 0, 7));
        second.run(admin ->
                admin.shard().<List<CommittedOffset>>execute(outcome -> StateCommands.resetOffsets(offsets, outcome)));

        first.run(admin -> admin.groups().remove("billing", withOffsets));
        replicate();

        long offset = second.ask(admin -> admin.shard().progress(progress -> progress.get("billing", "orders", 0)));
        assertThat(offset).isEqualTo(withOffsets ? Progress.NONE : 7);
        assertThat(second.catalog().group("billing")).isNull();
    }

    @Test
    void aStaleReplicaNeitherUndoesAnUpdateNorRestoresADeletedTopic() {
        put(first, "orders", 4);
        put(first, "returns", 4);
        MetadataSnapshot stale = snapshot();
        put(first, "orders", 6);
        replicate();
        apply(stale);
        assertThat(queues("orders")).isEqualTo(6);

        stale = snapshot();
        delete("returns");
        apply(pushed());
        apply(stale);
        assertThat(second.catalog().topic("returns")).isNull();
    }

    @Test
    void aDeletionByALeaderWithoutTombstonesIsReplicated() {
        put(first, "orders", 1);
        replicate();
        int before = queueNo("orders");
        first.run(admin -> admin.shard().<Boolean>execute(outcome -> StateCommands.deleteTopic("orders", outcome)));
        put(first, "orders", 1);

        replicate();

        assertThat(queueNo("orders")).isNotEqualTo(before);
    }

    @Test
    void replicationResumesAfterTheMetadataShardHasLostTheEndOfItsLog() {
        for (int queues = 1; queues < 20; queues++) {
            put(first, "orders", queues);
        }
        delete("returns");
        replicate();
        first.close();
        first = new OpenShard(folder.resolve("restored"), 0);
        first.join(second);

        delete("orders");
        put(first, "invoices", 3);
        replicate();

        assertThat(second.catalog().topic("orders")).isNull();
        assertThat(queues("invoices")).isEqualTo(3);
    }

    @Test
    void aChangeThatIsNoLongerAwaitedHasAnUnknownOutcome() {
        Thread.currentThread().interrupt();
        try {
            assertRejected(() -> ShardAccess.awaitChange(new CompletableFuture<>()), ErrorCode.OUTCOME_UNKNOWN);
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    /**
     * Any message between the shards may arrive at any later time, any number of times. A topic's partition count
     * increases with each change, and its queue number identifies the messages that the second shard holds.
     */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void staleRepeatedAndReorderedChangesNeitherLoseNorResurrectMessages(long seed) {
        Random random = new Random(seed);
        List<String> names = List.of("a", "b", "c");
        List<Runnable> messages = new ArrayList<>();
        Map<String, Integer> acknowledgedIn = new HashMap<>();
        Map<String, Integer> newestSeen = new HashMap<>();
        Set<Integer> deletedQueues = new HashSet<>();
        for (int step = 1; step <= 400; step++) {
            String name = names.get(random.nextInt(names.size()));
            switch (random.nextInt(8)) {
                case 0, 1 -> putUnlessBeingDeleted(name, step);
                case 2 -> {
                    if (second.catalog().topic(name) != null) {
                        deletedQueues.add(queueNo(name));
                    }
                    acknowledgedIn.remove(name);
                    delete(name);
                }
                case 3 -> {
                    MetadataSnapshot snapshot = snapshot();
                    messages.add(() -> apply(snapshot));
                }
                case 4 -> {
                    MetadataSnapshot pushed = random.nextBoolean() ? pushed() : pushed(name);
                    messages.add(() -> {
                        apply(pushed);
                        long version = pushed.deletions().stream()
                                .mapToLong(Deletion::version)
                                .max()
                                .orElse(-1);
                        messages.add(() -> first.run(admin -> admin.tombstones().finish(version)));
                    });
                }
                case 5 -> {
                    if (random.nextInt(20) == 0) {
                        (random.nextBoolean() ? first : second).restart();
                    }
                    finish();
                }
                default -> {
                    int among = random.nextBoolean() ? messages.size() : Math.min(2, messages.size());
                    if (among > 0) {
                        messages.get(messages.size() - 1 - random.nextInt(among))
                                .run();
                    }
                }
            }
            for (String each : names) {
                String where = "seed " + seed + ", step " + step + ", topic " + each;
                boolean isHeld = second.catalog().topic(each) != null;
                if (acknowledgedIn.containsKey(each)) {
                    assertThat(isHeld ? queueNo(each) : -1).as(where).isEqualTo(acknowledgedIn.get(each));
                }
                if (isHeld) {
                    assertThat(queues(each)).as(where).isGreaterThanOrEqualTo(newestSeen.getOrDefault(each, 0));
                    newestSeen.put(each, queues(each));
                }
                if (isHeld && first.catalog().topic(each) != null) {
                    assertThat(deletedQueues).as(where).doesNotContain(queueNo(each));
                    acknowledgedIn.put(each, queueNo(each));
                }
            }
        }
        replicate();
        finish();
        List<TopicConfig> expected = first.ask(admin -> admin.topics().ofApplications());
        List<TopicConfig> replicated = second.ask(admin -> admin.topics().ofApplications());
        assertThat(replicated).isEqualTo(expected);
        assertThat(unfinished()).isEmpty();
    }

    private void putUnlessBeingDeleted(String name, int queues) {
        try {
            put(first, name, queues);
        } catch (RejectedException rejection) {
            assertThat(rejection.detail()).contains("being deleted");
        }
    }

    private static void assertRejected(Runnable call, ErrorCode code) {
        assertThatThrownBy(call::run)
                .isInstanceOfSatisfying(
                        RejectedException.class,
                        rejection -> assertThat(rejection.errorCode()).isEqualTo(code));
    }

    private static void put(OpenShard shard, String topic, int queues) {
        shard.run(admin -> admin.topics().put(TopicConfig.of(topic, queues)));
    }

    private void delete(String topic) {
        first.run(admin -> admin.topics().remove(topic));
    }

    private List<Deletion> unfinished() {
        return pushed().deletions();
    }

    private MetadataSnapshot pushed(String... names) {
        return first.ask(admin -> admin.tombstones().snapshot(List.of(names)));
    }

    private void finish() {
        first.run(admin -> admin.tombstones().work());
    }

    private MetadataSnapshot snapshot() {
        return MetadataSnapshot.of(first.catalog(), second.catalog());
    }

    private void apply(MetadataSnapshot snapshot) {
        second.run(admin -> MetadataReplicator.apply(admin, snapshot));
    }

    /** Uses a new replicator each time, as after a leader change. */
    private void replicate() {
        second.run(newReplicator()::work);
    }

    private MetadataReplicator newReplicator() {
        return new MetadataReplicator(first, SystemEpochClock.INSTANCE);
    }

    private Topic topic(String name) {
        return Objects.requireNonNull(second.catalog().topic(name), name);
    }

    private int queues(String topic) {
        return topic(topic).config().writeQueues();
    }

    private int queueNo(String topic) {
        return topic(topic).queueNo(0);
    }
}
