package io.ternmq.shard.transaction;

import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.state.ShardState;
import java.util.function.Consumer;

/**
 * Schedules transaction checks, in small batches so that clients, reader threads and other requests keep up. After
 * startup, producers get time to reconnect before the first check. Shard thread only.
 */
final class TransactionCheckScheduler {
    /** The half message limit per command. */
    static final int COUNT_MAX = 64;
    /** The pause between commands, which limits checks to about 6,400 per second. */
    private static final long PAUSE_MS = 10;

    private final TransactionSettings settings;
    private final ShardState state;
    private final HalfMessageDiscarder discarder;
    private final TransactionCheckHook checker;
    private long notBeforeMs;

    TransactionCheckScheduler(
            TransactionSettings settings,
            ShardState state,
            HalfMessageDiscarder discarder,
            TransactionCheckHook checker,
            long startedMs) {
        this.settings = settings;
        this.notBeforeMs = startedMs + settings.timeoutMs();
        this.state = state;
        this.discarder = discarder;
        this.checker = checker;
    }

    long nextDueMs() {
        return Math.max(notBeforeMs, state.halfMessages().nextCheckMs());
    }

    int check(long nowMs, Consumer<Command> executor) {
        if (nextDueMs() > nowMs) {
            return 0;
        }
        if (!discarder.hasSpace()) {
            notBeforeMs = nowMs + Decision.RETRY_MS;
            return 0;
        }
        Command check = new CheckDue(settings, discarder, checker);
        executor.accept(check);
        notBeforeMs = nowMs + (check.isRejected() ? Decision.RETRY_MS : PAUSE_MS);
        return 1;
    }
}
