package io.ternmq.shard.retention;

import io.ternmq.log.CommitLog;
import io.ternmq.log.LogSettings;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.compaction.Compaction;
import io.ternmq.shard.copy.Relocator;
import io.ternmq.shard.retention.SegmentChooser.Postponement;
import io.ternmq.shard.retention.SegmentChooser.Verdict;
import io.ternmq.shard.retention.SegmentChooser.Victim;
import io.ternmq.shard.state.ShardState;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * Frees segments while {@link Expiry} is active, one {@link Evacuation} at a time.
 * <pre>
 *   Choosing ──► Scanning ──► Copying
 *      ▲            │            │
 *      └────────────┴────────────┘  freed, abandoned or stopped
 * </pre>
 * Any other transition throws, which stops the shard. Shard thread only, except {@link #work} and {@link #deadBytes}.
 */
public final class SegmentCleaner {
    private static final long PAUSE_MS = 10;
    private static final long COPY_PAUSE_MS = 2;

    /** After so long without the space for its next copy, an evacuation yields to one that needs less. */
    private static final long STALL_MS = 5_000;

    /** The most that one step copies to keep up with clients. */
    private static final long STEP_BYTES_MAX = 4 << 20;

    private final CommitLog log;
    private final ShardState state;
    private final long segmentBytes;
    private final DiskPressure pressure;
    private final Expiry expiry;
    private final Compaction compaction;
    private final LongFunction<Relocator> halfMessagesFrom;
    private final CheckpointPrompt prompt;
    private final Erasure erasure;
    private final CopyRun copyRun;
    private final SegmentUsage usages = new SegmentUsage();
    private final SegmentChooser chooser;

    private volatile Phase phase = new Choosing();

    /** @param halfMessagesFrom returns what copies the pending half messages from a position on */
    public SegmentCleaner(
            CommitLog log,
            ShardState state,
            LogSettings settings,
            DiskPressure pressure,
            Expiry expiry,
            Compaction compaction,
            LongFunction<Relocator> halfMessagesFrom) {
        this.log = log;
        this.state = state;
        this.segmentBytes = settings.segmentBytes();
        this.pressure = pressure;
        this.expiry = expiry;
        this.compaction = compaction;
        this.halfMessagesFrom = halfMessagesFrom;
        this.prompt = new CheckpointPrompt(log);
        this.copyRun = new CopyRun(log, segmentBytes);
        this.erasure = new Erasure(log, state, prompt);
        this.chooser = new SegmentChooser(log, state, segmentBytes, pressure, expiry, usages, prompt, erasure);
    }

    /** Runs one step on the log's background thread, and returns whether there was one. */
    public boolean work() {
        return chooser.work() || (phase instanceof Evacuating current && current.evacuation.work()) || erasure.work();
    }

    /** Estimates what could be freed. */
    public long deadBytes() {
        return chooser.deadBytes();
    }

    /** Returns whether a segment is being freed. */
    public boolean isBusy() {
        return phase instanceof Evacuating;
    }

    /** Returns whether the shard's next round must be a {@link #step} and nothing else. */
    public boolean needsWholeRound() {
        return copyRun.isActive();
    }

    /** Call in the command that removes messages of a compacted topic. */
    public void onRemoval(Decision decision, String topic) {
        erasure.onRemoval(decision, topic);
    }

    /** Call when {@link Expiry} has stored its results. */
    public void onSurveyed() {
        chooser.onSurveyed();
    }

    /** Call when {@link Expiry} ends. */
    public void stop() {
        if (phase instanceof Evacuating current) {
            current.end();
        }
        chooser.forgetCensus();
    }

    /** Submits the commands of one step, and returns when the next is due, in epoch milliseconds. */
    public long step(long nowMs, Consumer<Command> executor) {
        return nowMs + phase.step(nowMs, executor);
    }

    private abstract sealed class Phase {
        /** Returns the pause before the next step, in milliseconds. */
        abstract long step(long nowMs, Consumer<Command> executor);

        abstract boolean mayFollow(Phase previous);

        /** A copy run keeps the clients waiting, so it must not outlive its phase. */
        final void leaveFor(Phase next) {
            if (!phase.equals(this) || !next.mayFollow(this) || copyRun.isActive()) {
                throw new IllegalStateException("the cleaner must not go from " + this + " to " + next + ": it is "
                        + phase + (copyRun.isActive() ? ", in a copy run" : ""));
            }
            phase = next;
        }

        @Override
        public final String toString() {
            return getClass().getSimpleName();
        }
    }

    /** Waits until segments are worth freeing. */
    private final class Choosing extends Phase {
        @Override
        boolean mayFollow(Phase previous) {
            return previous instanceof Evacuating;
        }

        @Override
        long step(long nowMs, Consumer<Command> executor) {
            Verdict verdict = chooser.choose(nowMs, executor);
            if (verdict instanceof Postponement postponement) {
                return postponement.pauseMs();
            }
            Victim victim = (Victim) verdict;
            SegmentRun run = victim.run();
            Relocator halfMessages = halfMessagesFrom.apply(run.begin());
            leaveFor(new Scanning(
                    victim,
                    new Evacuation(log, state, compaction, halfMessages, victim.liveness(), run.begin(), run.end())));
            log.wakeBackground();
            return COPY_PAUSE_MS;
        }
    }

    private abstract sealed class Evacuating extends Phase {
        final Victim victim;
        final Evacuation evacuation;

        Evacuating(Victim victim, Evacuation evacuation) {
            this.victim = victim;
            this.evacuation = evacuation;
        }

        final void abandon(boolean isUnreadable, long nowMs) {
            usages.onAbandoned(victim.run(), isUnreadable, nowMs);
            end();
        }

        final void end() {
            copyRun.end();
            leaveFor(new Choosing());
            compaction.cancel();
        }
    }

    /** Waits until the background thread has found what is live, and then decides whether that is worth copying. */
    private final class Scanning extends Evacuating {
        Scanning(Victim victim, Evacuation evacuation) {
            super(victim, evacuation);
        }

        @Override
        boolean mayFollow(Phase previous) {
            return previous instanceof Choosing;
        }

        @Override
        long step(long nowMs, Consumer<Command> executor) {
            Evacuation.Found found = evacuation.found();
            if (found == null) {
                return COPY_PAUSE_MS;
            }
            SegmentRun run = victim.run();
            long bytes = usages.onScanned(run, found.bytes(), found.cost(), nowMs);
            if (run.isSingle()) {
                pressure.onSegmentScanned(bytes);
            }
            boolean isUnreadable = !found.isIntact() && !(run.isSingle() && log.isDiskFull());
            if (!isUnreadable
                    && bytes <= victim.shareMax() * run.bytes()
                    && (run.isSingle() || bytes <= segmentBytes)
                    && SegmentChooser.fits(bytes, log.bytesForCopies())) {
                boolean isInRuns = victim.isErased() && !victim.isShort() && copyRun.isWorthwhile(bytes);
                var copying = new Copying(this, found, isInRuns, nowMs);
                leaveFor(copying);
                return copying.step(nowMs, executor);
            }
            abandon(isUnreadable, nowMs);
            return PAUSE_MS;
        }
    }

    /** Copies what the scan has found, and frees the segments once the copies are durable. */
    private final class Copying extends Evacuating {
        private final Evacuation.Found found;
        private final boolean isInRuns;
        private final long beginPosition = log.endPosition();
        private long stepEnd = beginPosition;
        private long copiedBytes;
        private long progressMs;

        Copying(Scanning scanned, Evacuation.Found found, boolean isInRuns, long nowMs) {
            super(scanned.victim, scanned.evacuation);
            this.found = found;
            this.isInRuns = isInRuns;
            this.progressMs = nowMs;
        }

        @Override
        boolean mayFollow(Phase previous) {
            return previous instanceof Scanning;
        }

        @Override
        long step(long nowMs, Consumer<Command> executor) {
            if (!isInRuns) {
                // On a disk that is short of space, copy twice as much as clients have written since the last step.
                long wantedBytes = victim.isShort() ? Math.min(STEP_BYTES_MAX, 2 * (log.endPosition() - stepEnd)) : 0;
                return copy(wantedBytes, nowMs, executor);
            }
            if (!copyRun.isActive()) {
                copyRun.begin(nowMs);
                return 0;
            }
            copyRun.beginRound();
            long pauseMs = copy(CopyRun.ROUND_BYTES, nowMs, executor);
            if (copyRun.isActive() && copyRun.endRound(nowMs)) {
                return 0;
            }
            copyRun.end();
            return Math.max(pauseMs, copyRun.pauseMs(nowMs));
        }

        /** Submits one command, or as many as it takes to copy so many bytes. */
        private long copy(long wantedBytes, long nowMs, Consumer<Command> executor) {
            long before = log.endPosition();
            long wantedEnd = before + wantedBytes;
            boolean isCopied;
            do {
                stepEnd = log.endPosition();
                isCopied = evacuation.copy(executor);
            } while (!isCopied && log.endPosition() > stepEnd && log.endPosition() < wantedEnd);
            stepEnd = log.endPosition();
            copiedBytes += stepEnd - before;
            pressure.onCopied(stepEnd - before);
            progressMs = stepEnd > before ? nowMs : progressMs;

            if (isCopied && evacuation.finish(executor)) {
                usages.onCopied(log.segments(), beginPosition, stepEnd, found.bytes(), copiedBytes);
                prompt.onDeleted(nowMs);
                if (found.hasObsolete()) {
                    expiry.recountRetainedMessages();
                }
                end();
                return 0;
            }
            if (compaction.isBlocked()) {
                abandon(true, nowMs);
            } else if (nowMs - progressMs > STALL_MS
                    && !isCopied
                    && !log.hasSpace(log.limits().recordBytesMax() + 3L * Decision.RECORDS_BYTES, true)) {
                abandon(false, nowMs);
                return Decision.RETRY_MS;
            }
            return stepEnd > before ? COPY_PAUSE_MS : PAUSE_MS;
        }
    }
}
