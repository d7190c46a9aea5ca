package io.ternmq.backup.standby;

import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.problem.ProblemKind;
import io.ternmq.backup.BackupWriter;
import io.ternmq.backup.Restore;
import io.ternmq.log.LogSettings;
import io.ternmq.log.storage.DiskDirectory;
import io.ternmq.protocol.BufferAccess;
import io.ternmq.protocol.file.OwnerOnly;
import io.ternmq.shard.ShardListener;
import io.ternmq.shard.ShardLog;
import io.ternmq.shard.ShardSettings;
import io.ternmq.shard.catalog.Catalog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * A restore that never ends, until it is promoted. One thread owns it, and calls {@link #step} again and again. Other
 * threads may call {@link #status} and {@link #promote}, which never block.
 */
public final class Standby implements AutoCloseable {
    /** It covers a heartbeat, an election and the pause of a site that starts. */
    private static final long LAG_MS_MAX = 15_000;

    private static final long PROMOTION_STEP_MS = 100;

    private final Feed feed;
    private final SiteChange change;
    private final Surroundings surroundings;
    private final FeedWorkers workers;
    private final CurrentCopy copy;
    private final SiteFollower follower;
    private final Readiness readiness;
    private final Queue<Command> commands = new ConcurrentLinkedQueue<>();

    private @Nullable Running running;
    private volatile Snapshot snapshot;

    /**
     * @param workers runs the calls that wait for the feed, each on a thread of its own
     * @param servable throws if a server would refuse to start with these logs and this metadata
     */
    public record Surroundings(
            ShardSettings shards,
            StandbyKey key,
            BiConsumer<Path, Catalog> servable,
            Executor workers,
            EpochClock clock,
            NanoClock nanoClock) {}

    private record Command(Promotion.Mode mode, CompletableFuture<Promotion.Result> result) {}

    private record Running(Promotion promotion, CompletableFuture<Promotion.Result> result) {}

    /** @param reason why the standby does not follow; empty if it does */
    private record Snapshot(
            StandbyPhase phase,
            long dataTimeMs,
            CopyProgress progress,
            String reason,
            boolean lacksKey,
            Optional<HealthProblem> fullDisk,
            boolean isSpare) {}

    private Standby(Feed feed, SiteChange change, Surroundings surroundings) throws IOException {
        this.feed = feed;
        this.change = change;
        this.surroundings = surroundings;
        this.workers = new FeedWorkers(surroundings.workers);
        this.copy = new CurrentCopy(change, surroundings.key, surroundings.clock);
        this.follower = new SiteFollower(copy, feed, workers, surroundings.clock.time(), surroundings.nanoClock);
        this.readiness = new Readiness(copy, follower, feed);
        this.snapshot =
                new Snapshot(follower.phase(), copy.timeMs(), follower.progress(), "", false, Optional.empty(), false);
    }

    /**
     * Opens a standby's directory. Finishes an interrupted promotion instead, if it had passed the point of no return.
     *
     * @return null if the directory holds a promoted site
     */
    public static @Nullable Standby open(Path data, Feed feed, Surroundings surroundings) throws IOException {
        BufferAccess.open();
        ShardSettings shards = surroundings.shards;
        LogSettings given = shards.log();
        LogSettings ofSite = given.withSizes(given.segmentBytes(), 0, given.entryBytes());
        // The first site's records free the segments, and its backups must not hold them here.
        LogSettings ofCopy =
                ofSite.withSpace(new LogSettings.RetentionPolicy(Long.MAX_VALUE, Long.MAX_VALUE), given.reserveBytes());
        Function<LogSettings, Restore.LogOpener> opener = log -> (path, logId) -> ShardLog.open(
                shards.withLog(log.withNewLogId(logId)),
                DiskDirectory.open(path),
                surroundings.clock,
                ShardListener.NO_OP);
        var _ = OwnerOnly.createDirectories(StandbyDirectory.work(data));
        var change = new SiteChange(new StandbyDirectory(data), opener.apply(ofCopy));
        return change.prepare(feed, opener.apply(ofSite)) ? new Standby(feed, change, surroundings) : null;
    }

    public StandbyPhase phase() {
        return snapshot.phase;
    }

    /**
     * Does what is due, and returns the longest pause before the next step.
     *
     * @throws IOException if a promotion has failed half-way, which the next start finishes
     */
    public long step() throws IOException {
        if (phase() == StandbyPhase.PROMOTED || phase() == StandbyPhase.CLOSED) {
            return SiteFollower.SURVEY_MS;
        }
        Command command = running == null ? commands.poll() : null;
        if (command != null) {
            var promotion = new Promotion(command.mode, readiness, workers, surroundings);
            running = new Running(promotion, command.result);
        }
        long pauseMs = follower.step(running != null);
        if (running == null) {
            publish(follower.phase());
            return pauseMs;
        }
        advance(running);
        return Math.min(pauseMs, PROMOTION_STEP_MS);
    }

    private void advance(Running current) throws IOException {
        Promotion.Decision decision;
        try {
            decision = current.promotion.step();
        } catch (IOException | RuntimeException rejection) {
            running = null;
            var _ = follower.surveyNow();
            publish(follower.phase());
            current.result.completeExceptionally(rejection);
            return;
        }
        if (decision == null) {
            publish(current.promotion.phase());
            return;
        }
        follower.close();
        String id = copy.directory().id();
        var _ = workers.start(() -> {
            feed.withdraw(id); // if this fails, the report expires by itself
            return id;
        });
        change.promote(copy.take(), decision.isPlanned(), decision.pendingFence());
        running = null;
        publish(StandbyPhase.PROMOTED);
        current.result.complete(decision.result());
    }

    private void publish(StandbyPhase phase) {
        Exception failure = follower.failure();
        String reason = Stream.of(
                        readiness.obstacle(),
                        failure == null ? "" : BackupWriter.reason(failure),
                        running == null && readiness.isFencedByThis()
                                ? "the first site is fenced by this standby; repeat 'tern standby promote'"
                                : "")
                .filter(text -> !text.isEmpty())
                .collect(Collectors.joining("; "));
        boolean isSpare = !readiness.senior(surroundings.clock.time()).isEmpty();
        snapshot = new Snapshot(
                phase, copy.timeMs(), follower.progress(), reason, copy.lacksKey(), readiness.fullDisk(), isSpare);
    }

    /** Waits until there is something to do, but at most the pause that {@link #step} has returned. */
    public void await(long pauseMs) throws InterruptedException {
        workers.await(pauseMs);
    }

    /** Returns the catalog of the copy's metadata shard; empty before the first seed. */
    public Optional<Catalog> catalog() {
        return Optional.ofNullable(copy.peek())
                .map(current -> current.logs().get(0).catalog());
    }

    /** Throws what {@link Surroundings#servable} throws for the copy, if there is one. */
    public void requireServable() {
        catalog()
                .ifPresent(metadata ->
                        surroundings.servable.accept(copy.directory().copy(), metadata));
    }

    /** Thread-safe. The lag grows even while the standby's thread waits for its disk. */
    public StandbyStatus status() {
        Snapshot now = snapshot;
        long lagMs = now.progress.lagMs(surroundings.clock.time(), surroundings.nanoClock.nanoTime());
        String reason = now.reason;
        if (reason.isEmpty() && lagMs > LAG_MS_MAX) {
            reason = now.phase == StandbyPhase.FOLLOWING
                    ? "no current round has come for " + lagMs / 1_000 + " s. The first site is down or cannot upload,"
                            + " or the two sites' clocks differ"
                    : "it is still copying";
        }
        List<HealthProblem> problems = new ArrayList<>();
        if (!reason.isEmpty()) {
            problems.add(ProblemKind.STANDBY_BEHIND.at("", "the standby is behind: " + reason));
        }
        if (now.lacksKey) {
            problems.add(ProblemKind.KEY_MISMATCH.at("", Readiness.LACKS_KEY));
        }
        now.fullDisk.ifPresent(problems::add);
        return new StandbyStatus(feed.location(), state(now, problems.isEmpty()), now.dataTimeMs, lagMs, problems);
    }

    private static String state(Snapshot now, boolean isSound) {
        return switch (now.phase) {
            case EMPTY -> "empty";
            case SEEDING -> "seeding";
            case CATCHING_UP -> now.reason.isEmpty() ? "catching-up" : "stalled";
            case FOLLOWING -> !isSound ? "stalled" : now.isSpare ? StandbyStatus.SPARE : StandbyStatus.FOLLOWING;
            case GAP, CLOSED -> "stalled";
            case CHECKING, FENCING, DRAINING, CONFIRMING, PROMOTED -> "promoting";
        };
    }

    /**
     * Asks the standby to fence the first site, and to turn its directory into one that a server can open. Thread-safe.
     * Requests are served in their order.
     *
     * @return fails with the reason for an operator if the promotion is rejected
     */
    public CompletableFuture<Promotion.Result> promote(Promotion.Mode mode) {
        var command = new Command(mode, new CompletableFuture<>());
        commands.add(command);
        workers.wake();
        if (phase() == StandbyPhase.CLOSED) {
            rejectCommands();
        }
        return command.result;
    }

    private void rejectCommands() {
        for (Command command; (command = commands.poll()) != null; ) {
            command.result.completeExceptionally(stopped());
        }
    }

    private static IOException stopped() {
        return new IOException(
                "the standby has stopped, or another command has promoted it; see its log. If it is still"
                        + " a standby when it is started with the same flags, repeat the command");
    }

    @Override
    public void close() throws IOException {
        follower.close();
        publish(StandbyPhase.CLOSED);
        Optional.ofNullable(running).ifPresent(current -> current.result.completeExceptionally(stopped()));
        rejectCommands();
        copy.close();
    }
}
