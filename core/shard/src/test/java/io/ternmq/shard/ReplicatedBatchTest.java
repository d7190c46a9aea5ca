package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.LogSettings;
import io.ternmq.log.TurnedClock;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.shard.ShardSettings.Flush;
import io.ternmq.shard.SteppedShard.Fate;
import io.ternmq.shard.SteppedShard.Send;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.command.StateCommands;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReplicatedBatchTest {
    private static final int RAFT_ENTRY_BYTES = 2 * 1024 * 1024;

    @Test
    void aBacklogOfSendsIsAcknowledgedAfterEachRaftEntry() throws IOException {
        TurnedClock clock = new TurnedClock(1_700_000_000_000L);
        ShardSettings settings = ShardSettings.of(LogSettings.defaults().withoutBackgroundThread(7), Flush.SYNC);
        ShardLog log = ShardLog.open(settings, new FaultyDisk(1).root(), clock, ShardListener.NO_OP);
        List<Integer> entryBytes = new ArrayList<>();
        log.commitBy(entries -> entryBytes.add(entries.remaining()));
        Shard shard = Shard.lead(settings, log, clock, clock, ShardListener.NO_OP);
        assertThat(shard.submit(
                        StateCommands.putTopicIfAbsent(TopicConfig.of("orders", 1), new ShardFixture.Answer<>())))
                .isTrue();
        assertThat(shard.doWork()).isPositive();
        entryBytes.clear();
        List<Send> sends = Stream.generate(() -> SteppedShard.send(shard, "orders", 0, "x".repeat(10_000)))
                .limit(280)
                .toList();

        assertThat(shard.doWork()).isPositive();
        assertThat(entryBytes).hasSize(1);
        assertThat(sends.get(0).fate()).isEqualTo(Fate.STORED);
        assertThat(sends.get(sends.size() - 1).fate()).isNotEqualTo(Fate.STORED);

        assertThat(shard.doWork()).isPositive();
        assertThat(entryBytes).hasSize(2).allMatch(bytes -> bytes < RAFT_ENTRY_BYTES);
        assertThat(sends).allMatch(send -> send.fate() == Fate.STORED);
        shard.close();
    }
}
