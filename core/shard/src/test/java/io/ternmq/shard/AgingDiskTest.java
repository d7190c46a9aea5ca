package io.ternmq.shard;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.fixtures.Seeds;
import io.ternmq.log.LogSettings;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.protocol.naming.Names;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.command.SubscribedTopics;
import io.ternmq.shard.record.CommittedOffset;
import io.ternmq.shard.retention.HeldTopics;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A small disk ages while holders of every kind stay away. Only the topics that feed their backlogs may stop. */
class AgingDiskTest {
    private static final long RETENTION_MS = 600_000;
    private static final int STEPS_PER_RETENTION = 30;
    private static final int STEP_COUNT = 7 * STEPS_PER_RETENTION;
    private static final int HELD_TOPICS_MAX = 10;
    /** The messages of all topics in one step. */
    private static final int STEP_MESSAGES = 8;

    private static final String BODY = "x".repeat(30_000);
    /** With a smaller reserve, the log preallocates more for its indexes than the messages take. */
    private static final LogSettings SETTINGS = RetentionSimulation.SETTINGS
            .withSizes(512 << 10, 16_384, 65_536)
            .withSpace(new LogSettings.RetentionPolicy(RETENTION_MS, Long.MAX_VALUE), 16 << 20);

    private enum Holder {
        NOBODY,
        BUSY_GROUP,
        BUSY_WORK_QUEUE,
        STOPPED_GROUP,
        STOPPED_WORK_QUEUE,
        SUBSCRIPTION,
        RETRIES,
        DEAD_LETTERS,
        SESSION,
        OTHER_SHARD;

        boolean isAway() {
            return compareTo(STOPPED_GROUP) >= 0;
        }

        boolean keepsUp() {
            return this == BUSY_GROUP || this == BUSY_WORK_QUEUE || this == RETRIES || this == DEAD_LETTERS;
        }
    }

    private record Feed(String topic, String group, Holder holder) {
        /** Returns the topic that stores what the holder is owed. */
        String held() {
            return switch (holder) {
                case RETRIES -> Names.retryTopic(group);
                case DEAD_LETTERS -> Names.deadLetterTopic(group);
                default -> topic;
            };
        }
    }

    @Test
    @Tag("slow")
    void aTopicWithoutAnOverdueBacklogIsNeverRejected() {
        age(LongStream.range(0, 7));
    }

    @Test
    @Tag("soak")
    void survivesManyMoreSeeds() {
        age(Seeds.range(200));
    }

    private static void age(LongStream seeds) {
        seeds.forEach(seed -> {
            try (var run = new Run(seed)) {
                run.age();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed + ": " + e, e);
            }
        });
    }

    private static final class Run implements AutoCloseable {
        private final Random random;
        private final FaultyDisk disk;
        private final ShardFixture shard;
        private final List<Feed> feeds = new ArrayList<>();
        private final long beganMs;
        private boolean arePeersAway;

        Run(long seed) {
            random = new Random(seed);
            disk = new FaultyDisk(seed);
            shard = new ShardFixture(disk::root, SETTINGS);
            beganMs = shard.clock.time();
            List<Holder> away =
                    List.of(Holder.values()).stream().filter(Holder::isAway).toList();
            List.of(Holder.NOBODY, Holder.BUSY_GROUP, Holder.BUSY_WORK_QUEUE).forEach(this::add);
            add(away.get(Math.floorMod(seed, away.size())));
            random.ints(2 + random.nextInt(HELD_TOPICS_MAX - 2), 0, away.size()).forEach(i -> add(away.get(i)));
            connectHolders();
        }

        private void add(Holder holder) {
            var feed = new Feed("topic-" + feeds.size(), "group-" + feeds.size(), holder);
            feeds.add(feed);
            boolean isWorkQueue = holder == Holder.BUSY_WORK_QUEUE || holder == Holder.STOPPED_WORK_QUEUE;
            shard.ask(ShardFixture.put(feed.topic, 1, isWorkQueue ? Map.of("retention.time", "consumed") : Map.of()));
            shard.<GroupConfig>ask(outcome -> StateCommands.putGroup(GroupConfig.of(feed.group), outcome));
            if (!feed.held().equals(feed.topic)) {
                shard.topic(feed.held(), 1);
            }
            switch (holder) {
                case NOBODY, SESSION, OTHER_SHARD -> {}
                case SUBSCRIPTION ->
                    shard.<Boolean>ask(outcome -> SubscribedTopics.command(feed.group, List.of(feed.topic), outcome));
                default -> catchUp(feed);
            }
        }

        private void connectHolders() {
            Map<String, String> ofSessions = groupsByTopic(Holder.SESSION);
            Map<String, String> ofPeers = groupsByTopic(Holder.OTHER_SHARD);
            var held = new HeldTopics(
                    beganMs, topic -> ofSessions.containsKey(topic) ? beganMs : Long.MAX_VALUE, ofSessions::get, true);
            shard.shard().setHolds(nowMs -> held);
            shard.shard()
                    .setPeerGroups(known -> arePeersAway
                            ? CompletableFuture.failedFuture(new IllegalStateException("no leader"))
                            : CompletableFuture.completedFuture(ofPeers));
        }

        private Map<String, String> groupsByTopic(Holder holder) {
            return feeds.stream()
                    .filter(feed -> feed.holder == holder)
                    .collect(Collectors.toMap(Feed::topic, Feed::group));
        }

        void age() {
            disk.capacity(disk.usedBytes() + 2 * shard.log().reservedBytes() + (10 << 20) + random.nextInt(6 << 20));
            int rejectedCount = 0;
            for (int step = 0; step < STEP_COUNT; step++) {
                for (int i = 0; i < STEP_MESSAGES; i++) {
                    rejectedCount += send(feeds.get(random.nextInt(feeds.size()))) ? 0 : 1;
                }
                arePeersAway = random.nextInt(15) == 0;
                if (!arePeersAway && random.nextInt(60) == 0) {
                    shard.restart();
                    connectHolders();
                }
                shard.run(RETENTION_MS / STEPS_PER_RETENTION);
            }
            assertThat(rejectedCount).as("rejected sends").isPositive();
            assertThat(shard.discards()).isEmpty();
            assertThat(shard.events).noneMatch(event -> event.startsWith("failed"));
            assertThat(feeds)
                    .filteredOn(feed -> feed.holder.isAway())
                    .allSatisfy(feed -> assertThat(shard.read(feed.held())).hasSize((int) end(feed.held())));
        }

        private boolean send(Feed feed) {
            ShardFixture.Sent sent = shard.sendAsClient(feed.topic, BODY);
            if (!sent.stored) {
                assertThat(feed.holder.isAway())
                        .as("%s is rejected: %s", feed, sent.detail)
                        .isTrue();
                assertThat(sent.detail).contains("'" + feed.group + "'");
                return false;
            }
            if (!feed.held().equals(feed.topic)) {
                assertThat(shard.sendAsClient(feed.held(), BODY).stored)
                        .as("%s is stored", feed)
                        .isTrue();
            }
            if (feed.holder.keepsUp()) {
                catchUp(feed);
            }
            return true;
        }

        private void catchUp(Feed feed) {
            var offsets = List.of(new CommittedOffset(feed.group, feed.topic, 0, end(feed.topic)));
            shard.<List<CommittedOffset>>ask(outcome -> StateCommands.resetOffsets(offsets, outcome));
        }

        private long end(String topic) {
            return shard.log()
                    .nextOffset(
                            requireNonNull(shard.shard().catalog().topic(topic)).queueNo(0));
        }

        @Override
        public void close() {
            shard.close();
        }
    }
}
