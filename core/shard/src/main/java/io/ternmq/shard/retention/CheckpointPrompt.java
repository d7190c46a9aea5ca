package io.ternmq.shard.retention;

import io.ternmq.log.CommitLog;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.InternalCommand;
import io.ternmq.shard.record.LogTrimmed;
import java.util.function.Consumer;

/**
 * Appends no-op records, so that an idle log gets further checkpoints. On the leader and on followers, a segment is
 * deleted only after two checkpoints at different positions. Shard thread only.
 */
final class CheckpointPrompt {
    private static final long FOLLOWER_CHECKPOINT_MS = 10_000;

    private final CommitLog log;
    private long followerRecordMs = Long.MAX_VALUE;

    CheckpointPrompt(CommitLog log) {
        this.log = log;
    }

    /** Call after a segment was trimmed or freed. */
    void onDeleted(long nowMs) {
        followerRecordMs = nowMs + FOLLOWER_CHECKPOINT_MS;
    }

    /** @param isNeededHere whether a segment waits for a checkpoint of this replica */
    void run(boolean isNeededHere, long nowMs, Consumer<Command> executor) {
        if ((isNeededHere || nowMs >= followerRecordMs) && log.hasSpace(Expiry.SPARE_BYTES, true)) {
            followerRecordMs = Long.MAX_VALUE;
            append(executor);
            if (isNeededHere) {
                log.requestCheckpoint();
            }
        }
    }

    void append(Consumer<Command> executor) {
        executor.accept(new InternalCommand(decision -> decision.append(new LogTrimmed(log.startPosition()))));
    }
}
