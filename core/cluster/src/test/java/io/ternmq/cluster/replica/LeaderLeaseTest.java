package io.ternmq.cluster.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.TurnedClock;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.shard.Shard;
import io.ternmq.shard.SteppedShard;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.command.Outcome;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.record.CommittedOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;

class LeaderLeaseTest {
    /** Longer than a lease. Offsets become records each second only, and what has a record needs no lease. */
    private static final long SILENT_MS = SimulatedNode.ELECTION_MS_MIN * 9 / 10;

    private final TurnedClock clock = new TurnedClock(1_700_000_000_000L);
    private final SimulatedOrder order = new SimulatedOrder(new Random(1) {
        private static final long serialVersionUID = 1L;

        @Override
        public int nextInt(int bound) {
            return bound - 1; // all that the leader proposes is ordered
        }
    });
    private final SimulatedNode first = new SimulatedNode(0, 1, order, clock);
    private final SimulatedNode second = new SimulatedNode(1, 1, order, clock);
    private final List<String> told = new ArrayList<>();

    @Test
    void leaderThatOthersHaveReplacedConfirmsNoOffsets() {
        first.lead();
        Shard shard = Objects.requireNonNull(first.shard());
        assertThat(shard.submit(StateCommands.putTopicIfAbsent(TopicConfig.of("orders", 1), new Ignored<>())))
                .isTrue();
        var _ = SteppedShard.work(shard);
        commitOffset(shard, 1);
        clock.advance(SILENT_MS);
        commitOffset(shard, 2);
        assertThat(told).as("while it leads").containsExactly("1", "2");
        clock.advance(SILENT_MS);
        second.lead(); // the first one is cut off, and does not know
        commitOffset(shard, 3);
        assertThat(told).containsExactly("1", "2", "STOPPED");
    }

    private void commitOffset(Shard shard, long offset) {
        assertThat(shard.submit(StateCommands.commitOffset(
                        new CommittedOffset("billing", "orders", 0, offset), new Outcome<CommittedOffset>() {
                            @Override
                            public void onCommitted(CommittedOffset result) {
                                told.add(Long.toString(result.offset()));
                            }

                            @Override
                            public void onRejected(ErrorCode errorCode, String detail) {
                                told.add(errorCode.name());
                            }
                        })))
                .isTrue();
        var _ = SteppedShard.work(shard);
    }

    private static final class Ignored<T> implements Outcome<T> {
        @Override
        public void onCommitted(T result) {}

        @Override
        public void onRejected(ErrorCode errorCode, String detail) {}
    }
}
