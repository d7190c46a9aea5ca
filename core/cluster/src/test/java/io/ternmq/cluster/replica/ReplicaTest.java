package io.ternmq.cluster.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.log.CommitLog;
import io.ternmq.log.TurnedClock;
import io.ternmq.protocol.naming.SettingKey;
import io.ternmq.shard.OfflineSettings;
import io.ternmq.shard.record.SettingPut;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** What happens to a replica in no simulated life. */
class ReplicaTest {
    private static final long TERM = 1;

    /** Else it might be chosen to lead, and nobody would be served. */
    @Test
    void aNodeThatCannotGoOnLeavesTheOrder() throws Exception {
        var node = new SimulatedNode(0, 1, new SimulatedOrder(new Random(1)), new TurnedClock(1_700_000_000_000L));
        byte[] batch = ByteBuffer.allocate(Replica.FRAME_HEADER_BYTES + 2)
                .putLong(TERM)
                .array();
        byte[] endWithoutBegin = BatchParts.split(batch, 1).get(1);

        node.replica().applied(TERM, 5, endWithoutBegin);
        node.replica().doWork(0);

        assertThat(node.hasLeft()).isTrue();
    }

    @Test
    void raftClosesWhileTheQueueOfBatchesIsFull() throws Exception {
        var node = new SimulatedNode(0, 1, new SimulatedOrder(new Random(1)), new TurnedClock(1_700_000_000_000L));
        byte[] batch = ByteBuffer.allocate(4 << 20).putLong(TERM).array();
        var delivery = new FutureTask<>(() -> {
            for (int index = 0; index < 10; index++) {
                node.replica().applied(TERM, index, batch);
            }
            return true;
        });
        var updater = new Thread(delivery);
        updater.start();
        await().atMost(Duration.ofMinutes(1)).until(() -> updater.getState() == Thread.State.WAITING);

        node.replica().closeRaft(() -> assertThat(delivery).succeedsWithin(Duration.ofMinutes(1)));
    }

    /** The task of a copy would go on to delete that log. */
    @Test
    void aTaskThatClosesTheLogOfARunningShardFailsTheNode() {
        var random = new Random(1);
        var node = new SimulatedNode(0, 1, new SimulatedOrder(random), new TurnedClock(1_700_000_000_000L));
        while (node.shard() == null) {
            node.lead();
        }
        var hasGoneOn = new AtomicBoolean();

        node.replica().execute(() -> {
            try {
                node.replica().closeLog();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            hasGoneOn.set(true);
        });
        node.replica().doWork(0);

        assertThat(hasGoneOn).isFalse();
        assertThat(node.replica().isFailed()).isTrue();
        assertThat(node.shard()).isNull();
    }

    @Test
    void aLogThatHasLostAppliedEntriesIsNotReopened() throws Exception {
        var node = new SimulatedNode(0, 1, new SimulatedOrder(new Random(1)), new TurnedClock(1_700_000_000_000L));
        var source = new SimulatedNode(1, 1, new SimulatedOrder(new Random(1)), new TurnedClock(1_700_000_000_000L));
        CommitLog log = Objects.requireNonNull(source.replica().log());
        OfflineSettings.append(log, new SettingPut(new SettingKey("test-filler", "key"), "value"));
        ByteBuffer batch = ByteBuffer.allocate(
                        Replica.FRAME_HEADER_BYTES + (int) log.end().position())
                .putLong(TERM);
        assertThat(log.copyBytes(0, batch)).isZero();
        node.replica().applied(TERM, 0, batch.array());
        node.work();
        node.replica().closeLog();
        node.disk().paths().forEach(node.disk()::lose);

        assertThatThrownBy(node.replica()::reopen).hasMessageContaining("it ends at position 0");
        assertThat(node.replica().log()).isNull();
    }
}
