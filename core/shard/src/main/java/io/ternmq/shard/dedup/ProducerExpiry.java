package io.ternmq.shard.dedup;

import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.InternalCommand;
import io.ternmq.shard.state.ProducerTable;
import io.ternmq.shard.state.ShardState;
import java.util.function.Consumer;

/**
 * Periodically drops the state of idle producers. Each round goes by the time of the round before, and a jump of the
 * clock counts as one tick. Producers therefore have minutes to retry their batches after a jump, or after a failover to
 * a node whose clock is ahead. Shard thread only.
 */
public final class ProducerExpiry {
    private static final long TICK_MS = 60_000;
    private static final int TICKS_PER_ROUND = 6;

    private final ProducerTable producers;
    private final ProducerEviction eviction;
    private long nextTickMs;
    private long tickCount;
    private long lastRoundMs;
    private long previousRoundMs;

    public ProducerExpiry(ShardState state, MemoryAccount memory) {
        this.producers = state.producers();
        this.eviction = new ProducerEviction(state, memory);
    }

    /** Submits the commands that are due, and returns their count. */
    public int decide(long nowMs, Consumer<Command> executor) {
        return runRound(nowMs, executor)
                + eviction.decide(nowMs, previousRoundMs - ProducerSequences.IDLE_MS_MIN, executor);
    }

    private int runRound(long nowMs, Consumer<Command> executor) {
        if (nowMs < nextTickMs) {
            return 0;
        }
        nextTickMs = nowMs + TICK_MS;
        if (tickCount++ % TICKS_PER_ROUND != 0) {
            return 0;
        }
        long atMs = lastRoundMs;
        previousRoundMs = atMs;
        lastRoundMs = nowMs;
        if (!producers.hasIdle(atMs - ProducerSequences.IDLE_MS_MIN)) {
            return 0;
        }
        executor.accept(new InternalCommand(decision -> ProducerSequences.expireIdle(decision, atMs)));
        return 1;
    }
}
