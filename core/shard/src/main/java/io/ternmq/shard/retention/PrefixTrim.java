package io.ternmq.shard.retention;

import io.ternmq.log.CommitLog;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.InternalCommand;
import io.ternmq.shard.compaction.Compaction;
import io.ternmq.shard.copy.Relocator;
import io.ternmq.shard.record.LogTrimmed;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Advances the start of the log. It first copies the timers, the pending half messages and what {@link Compaction} has
 * found to the end of the log, in small steps, and waits until the copies are durable. Shard thread only.
 */
public final class PrefixTrim {
    /** The pause after a trim. */
    public static final long INTERVAL_MS = 10_000;

    /** The pause between steps, and while waiting for the copies to become durable. */
    public static final long PAUSE_MS = 10;

    /** Small, because this record is what frees space. Other writes are rejected earlier. */
    private static final long RECORD_BYTES = 1_024;

    private static final long NONE = -1;

    private final CommitLog log;
    private final List<Relocator> others;
    private final Compaction compaction;
    private final DiskPressure pressure;
    private long target = NONE;
    private BooleanSupplier isWanted = () -> true;

    /** The log's end once everything is copied. */
    private long copiedPosition = NONE;

    private boolean hasFailed;

    /** @param others copy what is not found by the compaction's scan */
    public PrefixTrim(CommitLog log, List<Relocator> others, Compaction compaction, DiskPressure pressure) {
        this.log = log;
        this.others = others;
        this.compaction = compaction;
        this.pressure = pressure;
    }

    /** @param isStillWanted is asked just before the trim, because a group may have moved back during the copying */
    public void begin(long position, BooleanSupplier isStillWanted) {
        target = position;
        isWanted = isStillWanted;
        copiedPosition = NONE;
    }

    public boolean isBusy() {
        return target != NONE;
    }

    public void cancel() {
        target = NONE;
    }

    /** Submits the commands of one step, and returns the pause after it, in milliseconds. */
    public long step(Consumer<Command> executor) {
        if (copiedPosition == NONE) {
            hasFailed = false;
            if (!copyOthers(executor) || !copy(compaction, executor)) {
                return hasFailed ? Decision.RETRY_MS : PAUSE_MS;
            }
            copiedPosition = log.endPosition();
        }
        if (log.durablePosition() < copiedPosition) {
            return PAUSE_MS;
        }
        if (!log.hasSpace(RECORD_BYTES, true)) {
            return Decision.RETRY_MS;
        }
        long position = target;
        target = NONE;
        if (isWanted.getAsBoolean()) {
            executor.accept(new InternalCommand(decision -> decision.append(new LogTrimmed(position))));
        }
        return INTERVAL_MS;
    }

    private boolean copyOthers(Consumer<Command> executor) {
        for (Relocator relocator : others) {
            if (!copy(relocator, executor)) {
                return false;
            }
        }
        return true;
    }

    private boolean copy(Relocator relocator, Consumer<Command> executor) {
        return relocator.relocate(target, command -> {
            long before = log.endPosition();
            executor.accept(command);
            pressure.onCopied(log.endPosition() - before);
            hasFailed |= command.isRejected();
        });
    }
}
