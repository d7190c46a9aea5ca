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
import org.junit.jupiter.api.Test;

/** Who may answer sends before they are committed does so, and shows them to nobody. */
class SealedAnswerTest {
    private final List<Fate> atCommit = new ArrayList<>();
    private final List<Integer> readableAtCommit = new ArrayList<>();

    @Test
    void aSendIsAnsweredBeforeAndReadableAfterItsCommit() throws IOException {
        TurnedClock clock = new TurnedClock(1_700_000_000_000L);
        ShardSettings settings = ShardSettings.of(LogSettings.defaults().withoutBackgroundThread(7), Flush.SYNC);
        ShardLog log = ShardLog.open(settings, new FaultyDisk(1).root(), clock, ShardListener.NO_OP);
        Send[] send = {null};
        Shard[] shard = {null};
        log.commitBy(entries -> {
            if (send[0] != null) {
                atCommit.add(send[0].fate());
                readableAtCommit.add(SteppedShard.bodies(shard[0], "orders", 0).size());
            }
        });
        log.enableEarlyAck();
        shard[0] = Shard.lead(settings, log, clock, clock, ShardListener.NO_OP);
        assertThat(shard[0].submit(
                        StateCommands.putTopicIfAbsent(TopicConfig.of("orders", 1), new ShardFixture.Answer<>())))
                .isTrue();
        assertThat(shard[0].doWork()).isPositive();

        send[0] = SteppedShard.send(shard[0], "orders", 0, "one");
        assertThat(shard[0].doWork()).isPositive();

        assertThat(atCommit).containsExactly(Fate.STORED);
        assertThat(readableAtCommit).containsExactly(0);
        assertThat(SteppedShard.bodies(shard[0], "orders", 0)).containsExactly("one");
        shard[0].close();
    }
}
