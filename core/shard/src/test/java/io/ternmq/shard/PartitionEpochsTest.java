package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.LogSettings;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.protocol.partition.EpochHistory;
import io.ternmq.protocol.receive.LeaseStatus;
import io.ternmq.shard.catalog.EpochPage;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.record.CommittedOffset;
import io.ternmq.shard.record.OffsetsCommitted;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PartitionEpochsTest {
    private static final int LAST = 2 * EpochPage.QUEUES;
    private static final LogSettings LOG = LogSettings.defaults().withSizes(262_144, 16_384, 4_096);

    private final FaultyDisk disk = new FaultyDisk(1);
    private final ShardFixture shard = new ShardFixture(disk::root, LOG);

    PartitionEpochsTest() {
        shard.topic("orders", LAST + 1);
    }

    @AfterEach
    void close() {
        shard.close();
    }

    private EpochHistory epochs(int queueId) {
        return shard.shard().catalog().epochs("orders", queueId);
    }

    @Test
    void aRestartThatLosesNothingKeepsTheEpoch() {
        shard.send("orders", "synced");
        disk.crash();
        shard.reopenAfterCrash();
        shard.flushing(ShardSettings.Flush.ASYNC).send("orders", "closed");
        shard.restart();

        assertThat(epochs(0)).isEqualTo(EpochHistory.INITIAL);
    }

    @Test
    void eachPowerFailureWithAsynchronousFlushEndsTheEpochAtWhatSurvived() {
        shard.send("orders", LAST, "synced", Map.of());
        shard.flushing(ShardSettings.Flush.ASYNC);
        for (int i = 0; i < 5; i++) {
            int before = epochs(LAST).current();
            shard.send("orders", LAST, "unsynced", Map.of());
            disk.crash();
            shard.reopenAfterCrash();

            assertThat(epochs(LAST).endOffset(before))
                    .isEqualTo(shard.read("orders", LAST).size());
            assertThat(epochs(0)).isEqualTo(EpochHistory.of(epochs(LAST).current()));
        }
    }

    @Test
    void aRecreatedTopicSharesNoOffsetWithItsPredecessors() {
        for (int i = 0; i < 3; i++) {
            int before = epochs(0).current();
            recreate();
            shard.restart();

            assertThat(epochs(0).current()).isGreaterThan(before);
            assertThat(epochs(0).endOffset(before)).isZero();
        }
    }

    private void recreate() {
        shard.<Boolean>ask(outcome -> StateCommands.deleteTopic("orders", outcome));
        assertThat(shard.shard().catalog().table().count(EpochPage.TYPE)).isZero();
        shard.topic("orders", 1);
    }

    @Test
    void anEarlierLeaseCannotAcknowledgeTheMessageThatHasTakenItsOffset() {
        Consuming billing = Consuming.of(shard, GroupConfig.of("billing"), "orders");
        shard.send("orders", "lost");
        Consuming.Held lost = billing.take(1).get(0);
        shard.advance(10);
        recreate();
        shard.send("orders", "new");
        Consuming.Held current = billing.take(1).get(0);
        shard.restart();

        assertThat(billing.acknowledge(lost)).isEqualTo(LeaseStatus.UNKNOWN);
        assertThat(billing.committed(0)).isZero();
        assertThat(billing.acknowledge(current)).isEqualTo(LeaseStatus.DONE);
    }

    @Test
    void aSalvageMovesBackACommitThatHasOutlivedItsMessages() throws IOException {
        Consuming billing = Consuming.of(shard, GroupConfig.of("billing"), "orders");
        shard.send("orders", "kept");
        shard.stop();
        try (ShardLog log = ShardLog.open(
                ShardSettings.of(LOG.withoutBackgroundThread(77), ShardSettings.Flush.SYNC),
                disk.root(),
                shard.clock,
                ShardListener.NO_OP)) {
            OfflineSettings.append(
                    log.log(), new OffsetsCommitted(List.of(new CommittedOffset("billing", "orders", 0, 9))));
            PartitionEpochs.markTruncated(log, true);
        }
        shard.reopenAfterCrash();

        assertThat(billing.committed(0)).isOne();
        assertThat(epochs(0).endOffset(0)).isOne();
    }
}
