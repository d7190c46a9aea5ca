package io.ternmq.shard.retention;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.log.LogSettings;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.shard.ShardListener;
import io.ternmq.shard.ShardLog;
import io.ternmq.shard.ShardSettings;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.compaction.Compaction;
import io.ternmq.shard.compaction.Liveness;
import io.ternmq.shard.state.ShardState;
import io.ternmq.shard.state.StateEffects;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A broken invariant throws outside any command, which stops the shard, and nothing is freed. */
class EvacuationTest {
    private final ShardLog opened = ShardLog.open(
            ShardSettings.of(LogSettings.defaults().withoutBackgroundThread(1), ShardSettings.Flush.SYNC),
            new FaultyDisk(1).root(),
            () -> 0,
            ShardListener.NO_OP);
    private final ShardState state = new ShardState(new StateEffects() {
        @Override
        public void dropQueues(int[] queueNos, long position) {}

        @Override
        public void trim(long position) {}
    });
    private final Compaction compaction = new Compaction(opened.log(), state);
    private final Evacuation evacuation = new Evacuation(
            opened.log(), state, compaction, (before, executor) -> true, Liveness.of(new int[0], queueNo -> 0), 0, 100);
    private final List<Command> commands = new ArrayList<>();

    EvacuationTest() throws IOException {}

    @AfterEach
    void close() throws IOException {
        assertThat(commands).isEmpty();
        opened.close();
    }

    @Test
    void aScanThatWasCancelledDoesNotCountAsCopied() {
        compaction.cancel();

        assertThatThrownBy(() -> evacuation.copy(commands::add)).hasMessageContaining("scan");
    }

    @Test
    void aRangeIsNotFreedBeforeItIsCopied() {
        assertThatThrownBy(() -> evacuation.finish(commands::add)).hasMessageContaining("copied");
    }

    @Test
    void aRangeThatRecoveryNeedsIsNotFreed() {
        while (!evacuation.copy(commands::add)) {
            assertThat(compaction.scan()).isTrue();
        }
        commands.clear();

        assertThatThrownBy(() -> evacuation.finish(commands::add)).hasMessageContaining("checkpoint");
    }
}
