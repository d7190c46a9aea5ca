package io.ternmq.backup.standby;

import io.ternmq.admin.BackupAdmin.Site;
import io.ternmq.backup.BackupWriter;
import io.ternmq.backup.GapException;
import io.ternmq.backup.NewestBackups;
import io.ternmq.backup.Round;
import io.ternmq.backup.SiteTiming;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a standby's copy current: it surveys the source, seeds the copy from a backup, and applies the rounds that
 * follow. A worker makes one call to the feed at a time, and returns what the standby's thread does next. Not
 * thread-safe.
 */
final class SiteFollower implements AutoCloseable {
    /** How often the source's histories, backups and fences are read. */
    static final long SURVEY_MS = 10_000;

    private static final long RETRY_MS = 1_000;
    private static final long GAP_RETRY_MS = 2_000;
    private static final long SEED_PAUSE_MS_MAX = 300_000;
    /** A round that is this late may be missing. */
    private static final long OVERDUE_MS = SiteTiming.HEARTBEAT_MS + 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(SiteFollower.class);

    private final CurrentCopy copy;
    private final Feed feed;
    private final FeedWorkers workers;
    private final NanoClock clock;

    private StandbyPhase phase;
    private @Nullable CompletableFuture<Sequel> call;
    private @Nullable Seed seed;
    private long callNs;
    private long dueNs;

    private Feed.Source source = Feed.Source.UNKNOWN;
    private long surveyDueNs;
    private CopyProgress progress;
    /** Why the copy cannot be continued. Only a new copy or the end of the rounds clears it. */
    private @Nullable GapException gap;

    private @Nullable Exception failure;
    /** The backup that the copy came from, which cannot close a gap in it. */
    private String seededFrom = "";

    private interface Sequel {
        void run() throws IOException;
    }

    SiteFollower(CurrentCopy copy, Feed feed, FeedWorkers workers, long nowMs, NanoClock clock) throws IOException {
        this.copy = copy;
        this.feed = feed;
        this.workers = workers;
        this.clock = clock;
        StandbyCopy opened = copy.open();
        this.phase = opened == null ? StandbyPhase.EMPTY : StandbyPhase.CATCHING_UP;
        this.dueNs = clock.nanoTime();
        this.surveyDueNs = dueNs;
        this.progress = CopyProgress.of(opened == null ? nowMs : opened.timeMs(), dueNs);
    }

    StandbyPhase phase() {
        return phase;
    }

    Feed.Source source() {
        return source;
    }

    CopyProgress progress() {
        return progress;
    }

    /** Returns why the copy cannot be continued; empty if it can. */
    String gap() {
        return gap == null ? "" : String.valueOf(gap.getMessage());
    }

    /** Returns the failure of the last call, or null. */
    @Nullable
    Exception failure() {
        return failure;
    }

    /** Makes the next call a survey, and begins it without a pause. Returns the time from which calls know of it. */
    long surveyNow() {
        dueNs = clock.nanoTime();
        surveyDueNs = dueNs;
        return dueNs + (call == null ? 0 : 1);
    }

    /**
     * Returns the longest pause before the next step.
     *
     * @param isPromoting whether to keep the copy, and to make sure with each read that no round is missing
     */
    long step(boolean isPromoting) {
        try {
            CompletableFuture<Sequel> running = call;
            if (running != null && running.isDone() && !(isPromoting && phase == StandbyPhase.SEEDING)) {
                call = null;
                FeedWorkers.resultOf(running).run();
            }
            if (call == null && clock.nanoTime() - dueNs >= 0) {
                callNs = clock.nanoTime();
                begin(isPromoting);
            }
        } catch (GapException found) {
            onGap(found);
        } catch (IOException | RuntimeException e) {
            onFailure(e);
        }
        return call == null ? Math.max(0, -elapsedMs(dueNs)) : SURVEY_MS;
    }

    private void begin(boolean isPromoting) throws IOException {
        StandbyCopy current = copy.open();
        if (callNs - surveyDueNs >= 0) {
            survey(current);
        } else if (!isPromoting && (current == null || gap != null) && canSeed(current)) {
            seed();
        } else if (current == null) {
            throw new IOException("waiting for the next backup of the history " + source.history());
        } else if (!source.history().equals(current.history().name())) {
            throw new GapException("the first site has begun the history " + source.history());
        } else {
            boolean isOverdue =
                    elapsedMs(progress.heardNs()) > OVERDUE_MS && elapsedMs(progress.verifiedNs()) > RETRY_MS;
            read(current, isPromoting || isOverdue || phase != StandbyPhase.FOLLOWING);
        }
    }

    private void start(Callable<Sequel> work) {
        call = workers.start(() -> {
            try {
                return work.call();
            } catch (RuntimeException e) {
                feed.disconnect();
                throw e;
            }
        });
    }

    private void survey(@Nullable StandbyCopy current) {
        String id = copy.directory().id();
        String history = current == null ? "" : current.history().name();
        Site site = current == null ? null : current.site();
        String wantedKey = copy.wantedKey();
        long requestedNs = surveyDueNs;
        start(() -> {
            Feed.Source found = feed.survey(id, history, site == null ? "" : site.id());
            byte[] key = wantedKey == null ? new byte[0] : feed.accessKey(wantedKey);
            return () -> {
                source = found;
                surveyDueNs = surveyDueNs == requestedNs ? afterMs(SURVEY_MS) : surveyDueNs;
                copy.checkKey(key);
            };
        });
    }

    private void read(StandbyCopy current, boolean isThorough) {
        String history = source.history();
        List<Round.Cursor> ends = current.ends();
        start(() -> {
            Round round = feed.next(history, ends, isThorough);
            return () -> onRead(round, isThorough);
        });
    }

    private void onRead(@Nullable Round round, boolean isThorough) throws IOException {
        boolean lackedKey = copy.lacksKey();
        try {
            copy.apply(round);
        } catch (IOException | RuntimeException e) {
            feed.rewind();
            throw e;
        }
        if (copy.lacksKey() && !lackedKey) {
            surveyDueNs = clock.nanoTime();
        }
        failure = null;
        if (round != null) {
            progress = progress.after(round, clock.nanoTime());
            return;
        }
        dueNs = afterMs(feed.pollMs());
        if (isThorough) {
            progress = progress.verifiedAt(callNs);
            gap = null;
            phase = StandbyPhase.FOLLOWING;
        }
    }

    private boolean canSeed(@Nullable StandbyCopy current) throws IOException {
        boolean isSameHistory = current != null && current.history().name().equals(source.history());
        if (!isSameHistory && copy.directory().hasDiverged(source.history())) {
            throw new IOException("waiting for the first backup of the site that has replaced this one. To follow "
                    + source.history() + " again instead, move the directory diverged-" + source.history() + " away");
        }
        NewestBackups.Summary backup = source.backup();
        return backup != null
                && (current == null
                        || !isSameHistory
                        || (!backup.id().equals(seededFrom) && backup.timeMs() > current.timeMs()));
    }

    private void seed() throws IOException {
        Feed.Source from = source;
        copy.beforeSeed(from.history());
        LOG.info("Seeding from {}{}", feed.location(), gap == null ? "" : ", because " + gap());
        var next = new Seed(copy.directory());
        seed = next;
        phase = StandbyPhase.SEEDING;
        start(() -> {
            String keyFingerprint = next.write(feed, from, copy.opener());
            return () -> onSeeded(next, from, keyFingerprint);
        });
    }

    private void onSeeded(Seed written, Feed.Source from, String keyFingerprint) throws IOException {
        seed = null;
        feed.rewind();
        StandbyCopy current = copy.replace(written.copy(), from.history(), gap != null && gap.isDivergence());
        seededFrom = Objects.requireNonNull(from.backup()).id();
        gap = null;
        failure = null;
        phase = StandbyPhase.CATCHING_UP;
        progress = CopyProgress.of(current.timeMs(), clock.nanoTime());
        surveyDueNs = clock.nanoTime();
        copy.requireKey(keyFingerprint);
    }

    private void onGap(GapException found) {
        if (phase == StandbyPhase.SEEDING) {
            onFailure(found);
            return;
        }
        if (!gap().equals(found.getMessage())) {
            LOG.warn("Cannot follow {} until its next backup: {}", feed.location(), found.getMessage());
        }
        dueNs = afterMs(gap == null ? 0 : GAP_RETRY_MS);
        surveyDueNs = dueNs;
        gap = gap != null && gap.isDivergence() ? gap : found;
        failure = null;
        phase = StandbyPhase.GAP;
    }

    private void onFailure(Exception cause) {
        String reason = BackupWriter.reason(cause);
        if (failure == null || !reason.equals(BackupWriter.reason(failure))) {
            LOG.warn("Failed to follow {}, retrying: {}", feed.location(), reason);
        }
        failure = cause;
        // A seed that fails late must not keep the first site busy.
        long seedMs = phase == StandbyPhase.SEEDING ? Math.min(SEED_PAUSE_MS_MAX, elapsedMs(callNs)) : 0;
        dueNs = afterMs(Math.max(RETRY_MS, seedMs));
        surveyDueNs = dueNs;
        seed = null;
        phase = !copy.exists() ? StandbyPhase.EMPTY : gap != null ? StandbyPhase.GAP : StandbyPhase.CATCHING_UP;
    }

    private long afterMs(long ms) {
        return clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ms);
    }

    private long elapsedMs(long sinceNs) {
        return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - sinceNs);
    }

    /** Does not wait for the worker, which may hang. */
    @Override
    public void close() {
        Optional<Seed> unfinished = Optional.ofNullable(seed);
        unfinished.ifPresent(Seed::cancel);
        feed.stop();
        var _ = Objects.requireNonNullElse(call, CompletableFuture.completedFuture(this))
                .whenComplete((result, thrown) -> {
                    feed.disconnect();
                    unfinished.ifPresent(Seed::delete);
                });
    }
}
