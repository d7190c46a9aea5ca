package io.ternmq.cluster.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.LogEnd;
import io.ternmq.log.TurnedClock;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.shard.Shard;
import io.ternmq.shard.ShardLog;
import io.ternmq.shard.SteppedShard;
import io.ternmq.shard.SteppedShard.Fate;
import io.ternmq.shard.SteppedShard.Send;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.command.Outcome;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.record.CommittedOffset;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * The life of a cluster of three nodes, all of it from one seed and on one thread: sends, lagging nodes, leaders that change in the middle of
 * a batch, killed processes, power cuts. In the end every acknowledged message is there once and in order, and all nodes have the same log and
 * the same state.
 */
final class ClusterLife {
    private static final String TOPIC = "orders";
    private static final int QUEUES = 2;
    private static final int STEPS = 120;

    private final Random random;
    private final TurnedClock clock = new TurnedClock(1_700_000_000_000L);
    private final SimulatedOrder order;
    private final List<SimulatedNode> nodes = new ArrayList<>();
    private final Map<String, Send> sends = new LinkedHashMap<>();
    private final Map<String, Integer> queueIds = new LinkedHashMap<>();
    private final int bodyBytesMax;
    private final int sendsPerBatchMax;
    private int nextBody;

    ClusterLife(long seed) {
        random = new Random(seed);
        order = new SimulatedOrder(random);
        boolean hasSmallMessages = seed % 3 == 0; // otherwise many batches have parts
        bodyBytesMax = hasSmallMessages ? 100 : 2_000;
        sendsPerBatchMax = hasSmallMessages ? 30 : 5;
        for (int i = 0; i < 3; i++) {
            nodes.add(
                    new SimulatedNode(i, seed, order, clock, hasSmallMessages ? 8_192 : SimulatedNode.PART_BYTES_MAX));
        }
    }

    void run() throws IOException {
        for (int i = 0; i < STEPS; i++) {
            step();
        }
        check();
    }

    private void step() {
        clock.advance(random.nextInt(300));
        SimulatedNode node = nodes.get(random.nextInt(nodes.size()));
        switch (random.nextInt(12)) {
            case 0 -> elect(node);
            case 1 -> {
                if (upCount() == nodes.size()) {
                    node.die(random.nextBoolean());
                }
            }
            case 2, 3 -> {
                if (!node.isUp()) {
                    node.start();
                }
            }
            case 4, 5, 6 -> {
                if (node.isUp()) {
                    node.follow(order.lastIndex() - random.nextInt(4));
                }
            }
            case 7 -> node.replica().pad(node.isUp() && node.shard() != null ? 2_000 : 0);
            default -> send();
        }
    }

    private long upCount() {
        return nodes.stream().filter(SimulatedNode::isUp).count();
    }

    private void elect(SimulatedNode node) {
        if (node.isUp() && upCount() > 1 && node.shard() == null) {
            node.lead();
        }
    }

    private void send() {
        if (order.leader() < 0) {
            elect(nodes.get(random.nextInt(nodes.size())));
            return;
        }
        SimulatedNode node = nodes.get(order.leader());
        Shard shard = node.shard();
        if (shard == null) {
            node.work();
            return;
        }
        if (shard.catalog().topic(TOPIC) == null) {
            var _ = shard.submit(StateCommands.putTopicIfAbsent(TopicConfig.of(TOPIC, QUEUES), new Nobody<>()));
        } else {
            for (int i = random.nextInt(sendsPerBatchMax); i >= 0; i--) {
                String body = nextBody++ + "x".repeat(random.nextInt(bodyBytesMax));
                int queueId = random.nextInt(QUEUES);
                queueIds.put(body, queueId);
                sends.put(body, SteppedShard.send(shard, TOPIC, queueId, body));
            }
        }
        administer(shard);
        node.work();
    }

    /** Changes of state that all nodes have to come to. */
    private void administer(Shard shard) {
        String name = "n" + random.nextInt(6);
        var offset = new CommittedOffset("group-" + name, TOPIC, random.nextInt(QUEUES), random.nextInt(100));
        var _ = switch (random.nextInt(12)) {
            case 0 -> shard.submit(StateCommands.putTopic(TopicConfig.of(name, 1 + random.nextInt(4)), new Nobody<>()));
            case 1 -> shard.submit(StateCommands.deleteTopic(name, new Nobody<>()));
            case 2, 3, 4 -> shard.submit(StateCommands.commitOffset(offset, new Nobody<>()));
            case 5 -> shard.submit(StateCommands.deleteGroup(offset.group(), random.nextBoolean(), new Nobody<>()));
            default -> true;
        };
    }

    private void check() throws IOException {
        for (SimulatedNode node : nodes) {
            if (!node.isUp()) {
                node.start();
            }
        }
        Shard shard = null;
        for (int attempt = 0; shard == null; attempt++) {
            assertThat(attempt).as("elections until one holds").isLessThan(100);
            SimulatedNode node = nodes.get(attempt % nodes.size());
            order.depose();
            nodes.forEach(each -> each.follow(order.lastIndex()));
            node.lead();
            shard = node.shard();
        }
        if (shard.catalog().topic(TOPIC) != null) {
            for (int queueId = 0; queueId < QUEUES; queueId++) {
                checkQueue(SteppedShard.bodies(shard, TOPIC, queueId), queueId);
            }
        }
        order.depose();
        checkEqual();
    }

    private void checkQueue(List<String> stored, int queueId) {
        assertThat(new HashSet<>(stored)).as("no message twice").hasSameSizeAs(stored);
        List<String> acknowledged = new ArrayList<>();
        sends.forEach((body, send) -> {
            if (queueIds.get(body) == queueId && send.fate() == Fate.STORED) {
                acknowledged.add(body);
            }
            if (send.fate() == Fate.REFUSED) {
                assertThat(stored).as("what was refused").doesNotContain(body);
            }
        });
        List<String> known = new ArrayList<>(stored);
        known.retainAll(new HashSet<>(acknowledged));
        assertThat(known).as("what was acknowledged, in its order").isEqualTo(acknowledged);
    }

    private void checkEqual() throws IOException {
        List<LogEnd> ends = new ArrayList<>();
        List<Integer> digests = new ArrayList<>();
        for (SimulatedNode node : nodes) {
            node.follow(order.lastIndex());
            node.follow(order.lastIndex());
            node.replica().close();
            try (ShardLog log = node.open(0)) {
                ends.add(log.log().end());
                digests.add(SteppedShard.digest(log));
            }
        }
        assertThat(ends).as("logs").containsOnly(ends.get(0));
        assertThat(digests).as("digests of the states").containsOnly(digests.get(0));
    }

    private static final class Nobody<T> implements Outcome<T> {
        @Override
        public void onCommitted(T result) {}

        @Override
        public void onRejected(ErrorCode errorCode, String detail) {}
    }
}
