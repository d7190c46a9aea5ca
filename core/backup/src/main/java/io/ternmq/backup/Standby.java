package io.ternmq.backup;

import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.problem.ProblemKind;
import io.ternmq.broker.account.Authentication;
import io.ternmq.log.LogSettings;
import io.ternmq.log.storage.DiskDirectory;
import io.ternmq.protocol.BufferAccess;
import io.ternmq.protocol.file.OwnerOnly;
import io.ternmq.shard.ShardListener;
import io.ternmq.shard.ShardLog;
import io.ternmq.shard.ShardSettings;
import io.ternmq.shard.catalog.Catalog;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A restore that never ends: it seeds a data directory from a backup, and applies the rounds that follow. Its thread
 * does all waiting for the feed without this object's monitor, so a hanging feed cannot block a promotion. Thread-safe.
 */
public final class Standby implements AutoCloseable {
    /** How often the feed's histories are read, and an idle feed is searched for a missing round. */
    static final long CHECK_MS = 10_000;

    private static final long RETRY_MS = 1_000;
    private static final long SEED_PAUSE_MS_MAX = 300_000;
    private static final long STOP_MS_MAX = 2_000;
    private static final String FENCED = "the first site is fenced, and no promoted site has continued its log yet";
    private static final Logger LOG = LoggerFactory.getLogger(Standby.class);

    private final StandbyDirectory directory;
    private final SiteChange change;
    private final Feed feed;
    private final Key key;
    private final EpochClock clock;
    private final NanoClock nanoClock;
    private final BackupPacer pacer;

    private @Nullable StandbyCopy copy;
    private @Nullable Thread thread;
    private volatile boolean isClosed;
    private volatile boolean isSeeding;
    private volatile boolean isCheckRequested = true;
    private volatile boolean lacksKey;
    private volatile boolean isSourceFenced;
    private volatile long dataTimeMs;
    private volatile Supplier<List<HealthProblem>> otherProblems = List::of;
    private volatile String failure = "";
    /** Why the copy cannot be continued; empty if it can. */
    private volatile String gap = "";

    private volatile long progressNs;
    private volatile long caughtUpNs;
    private volatile boolean hasCaughtUp;
    /** When the last poll began that made sure that the feed has nothing more. */
    private volatile long verifiedNs;

    private long checkedNs;
    private long seedMs;
    private String history = "";
    private String lastSeed = "";
    private volatile String keyFingerprint = "";
    private boolean hasDiverged;

    /** The file {@code access.key}. */
    public interface Key {
        /**
         * Returns the file's key; empty if the file is missing.
         *
         * @param offered stored first, unless it is empty or the file exists
         */
        byte[] load(byte[] offered);
    }

    /**
     * @param state {@code empty}, {@code seeding}, {@code catching-up} or {@code following}
     * @param dataTimeMs the log time of the newest entry; 0 without a copy
     * @param lagMs the time since the standby last had everything that its feed had, or else since its start
     */
    public record Status(String source, String state, long dataTimeMs, long lagMs, List<HealthProblem> problems) {}

    private Standby(SiteChange change, Feed feed, Key key, EpochClock clock, NanoClock nanoClock) {
        this.directory = change.directory();
        this.change = change;
        this.feed = feed;
        this.key = key;
        this.clock = clock;
        this.nanoClock = nanoClock;
        this.pacer = new BackupPacer(0, clock);
        this.progressNs = nanoClock.nanoTime();
        this.caughtUpNs = progressNs;
        this.verifiedNs = progressNs;
    }

    /**
     * Starts following. Finishes an interrupted promotion instead, if it had passed the point of no return.
     *
     * @return null if the directory holds a promoted site
     */
    public static @Nullable Standby start(
            Path data, Feed feed, ShardSettings shards, Key key, EpochClock clock, NanoClock nanoClock)
            throws IOException {
        BufferAccess.open();
        LogSettings given = shards.log();
        LogSettings ofSite = given.withSizes(given.segmentBytes(), 0, given.entryBytes());
        // The first site's records free the segments, and its backups must not hold them here.
        LogSettings ofCopy =
                ofSite.withSpace(new LogSettings.RetentionPolicy(Long.MAX_VALUE, Long.MAX_VALUE), given.reserveBytes());
        Function<LogSettings, Restore.LogOpener> opener = log -> (path, logId) -> ShardLog.open(
                shards.withLog(log.withNewLogId(logId)), DiskDirectory.open(path), clock, ShardListener.NO_OP);
        Path unused = OwnerOnly.createDirectories(StandbyDirectory.work(data));
        var change = new SiteChange(new StandbyDirectory(data), opener.apply(ofCopy));
        if (!change.prepare(feed, opener.apply(ofSite))) {
            return null;
        }
        var standby = new Standby(change, feed, key, clock, nanoClock);
        standby.begin();
        return standby;
    }

    private synchronized void begin() throws IOException {
        StandbyCopy unused = copy();
        thread = Bounded.start("tern-standby", this::run);
    }

    /** Returns null before the first seed is complete. Needs the monitor. */
    @Nullable
    StandbyCopy copy() throws IOException {
        if (isClosed) {
            throw new InterruptedIOException("the standby has stopped");
        }
        if (copy == null && directory.hasCopy()) {
            copy = StandbyCopy.open(directory.copy(), change.opener());
        }
        dataTimeMs = copy == null ? 0 : copy.timeMs();
        isSourceFenced = copy != null && copy.fencedBy() != null;
        return copy;
    }

    private void run() {
        try {
            for (long pauseMs = 0; ; ) {
                pacer.pause(pauseMs);
                try {
                    pauseMs = step();
                    failure = "";
                } catch (IOException | RuntimeException e) {
                    onFailure(BackupWriter.reason(e));
                    // A seed that fails late must not keep the first site busy.
                    pauseMs = Math.max(RETRY_MS, seedMs);
                    seedMs = 0;
                }
            }
        } catch (IOException stopped) {
            feed.reset();
        }
    }

    private void onFailure(String reason) {
        if (!reason.equals(failure) && !isClosed) {
            LOG.warn("Failed to follow {}, retrying: {}", feed.location(), reason);
        }
        failure = reason;
        isCheckRequested = true;
        feed.reset();
    }

    /** Returns the pause before the next step. */
    private long step() throws IOException {
        long beginNs = nanoClock.nanoTime();
        String own;
        List<Round.Cursor> ends;
        synchronized (this) {
            StandbyCopy current = copy();
            own = current == null ? "" : current.history().name();
            ends = current == null ? List.of() : current.ends();
        }
        boolean isThorough = false;
        if (isCheckRequested || elapsedMs(checkedNs) >= CHECK_MS) {
            isThorough = isCheckRequested || progressNs - checkedNs < 0;
            isCheckRequested = false;
            checkedNs = beginNs;
            history = feed.history(directory.id(), own);
            checkKey();
        }
        try {
            if (!history.equals(own)) {
                throw new GapException(own.isEmpty() ? "" : "the first site has begun the history " + history);
            }
            return follow(ends, isThorough, beginNs);
        } catch (GapException e) {
            gap = String.valueOf(e.getMessage());
            hasDiverged |= e.isDivergence();
            feed.reset();
            seed(!history.equals(own));
            return 0;
        }
    }

    private long follow(List<Round.Cursor> ends, boolean isThorough, long beginNs) throws IOException {
        Round round = feed.next(history, ends, isThorough);
        apply(round);
        if (round != null) {
            isCheckRequested |= !round.keyFingerprint().equals(keyFingerprint);
            keyFingerprint = round.keyFingerprint();
            progressNs = round.isEmpty() ? progressNs : nanoClock.nanoTime();
            return 0;
        }
        gap = "";
        caughtUpNs = beginNs;
        hasCaughtUp = true;
        verifiedNs = isThorough ? beginNs : verifiedNs;
        return feed.pollMs();
    }

    private synchronized void apply(@Nullable Round round) throws IOException {
        StandbyCopy current = Objects.requireNonNull(copy());
        try {
            if (round != null) {
                current.add(round);
            }
            current.maintain(clock.time());
            StandbyCopy unused = copy(); // updates the status
        } catch (GapException gapOnly) {
            throw gapOnly;
        } catch (IOException | RuntimeException e) {
            copy = null;
            current.close();
            throw e;
        }
    }

    private void checkKey() throws IOException {
        String missing = missingKey();
        if (missing != null && key.load(new byte[0]).length == 0) {
            byte[] unused = key.load(feed.accessKey(missing));
        }
        lacksKey = missing != null && missingKey() != null;
    }

    /** Returns the catalog of the copy's metadata shard; empty before the first seed. */
    public synchronized Optional<Catalog> catalog() throws IOException {
        return Optional.ofNullable(copy()).map(current -> current.logs().get(0).catalog());
    }

    /** Returns the fingerprint of the key that the users' secrets need, unless the file has that key. */
    synchronized @Nullable String missingKey() throws IOException {
        StandbyCopy current = copy();
        String needed = current == null ? null : current.keyFingerprint();
        if (needed == null && !keyFingerprint.isEmpty()) {
            needed = keyFingerprint; // only users store it, but alert channels need the key too
        }
        byte[] own = needed == null ? new byte[0] : key.load(new byte[0]);
        return own.length > 0 && Authentication.keyFingerprint(own).equals(needed) ? null : needed;
    }

    /** Writes a new copy beside the current one, which can still be promoted meanwhile. */
    private void seed(boolean isOtherHistory) throws IOException {
        long afterMs = 0;
        synchronized (this) {
            StandbyCopy current = copy();
            if (current != null && isOtherHistory && current.fencedBy() != null) {
                copy = null;
                change.keepDiverged(current, true);
            } else if (current != null && !isOtherHistory) {
                afterMs = current.timeMs();
            }
            if (isOtherHistory && directory.hasDiverged(history)) {
                throw new IOException("waiting for the first backup of the site that has replaced this one. To follow "
                        + history + " again instead, move the directory diverged-" + history + " away");
            }
        }
        Path next = directory.newCopy();
        Path scratch = directory.newCopy();
        long beginNs = nanoClock.nanoTime();
        isSeeding = true;
        try {
            Feed.Seed seed = feed.seed(history, afterMs, scratch);
            write(seed, next);
            replaceCopy(next, isOtherHistory);
        } catch (IOException | RuntimeException e) {
            seedMs = Math.min(SEED_PAUSE_MS_MAX, elapsedMs(beginNs));
            throw e;
        } finally {
            isSeeding = false;
            Restore.deleteTree(scratch);
            if (!next.equals(directory.copy())) {
                Restore.deleteTree(next);
            }
        }
    }

    private void write(Feed.Seed seed, Path next) throws IOException {
        if (seed.id().equals(lastSeed)) {
            throw new IOException("waiting for the next backup, because " + seed.id() + " has not closed the gap");
        }
        LOG.info("Seeding from backup {} of {}{}", seed.id(), feed.location(), gap.isEmpty() ? "" : ", because " + gap);
        Restore restore = Restore.of(seed.store(), seed.id(), Restore.EVERYTHING);
        keyFingerprint = restore.keyFingerprint();
        restore.seed(next, change.opener(), bytes -> {
            if (isClosed) {
                throw new CancellationException("the standby has stopped");
            }
        });
        lastSeed = seed.id();
    }

    private void replaceCopy(Path next, boolean isOtherHistory) throws IOException {
        Path old;
        synchronized (this) {
            StandbyCopy current = copy();
            copy = null;
            if (current != null && (isOtherHistory || hasDiverged)) {
                change.keepDiverged(current, isOtherHistory);
            } else if (current != null) {
                current.close();
            }
            old = directory.copy();
            directory.switchTo(next);
        }
        gap = "";
        hasDiverged = false;
        isCheckRequested = true;
        Restore.deleteTree(old);
    }

    long elapsedMs(long sinceNs) {
        return TimeUnit.NANOSECONDS.toMillis(nanoClock.nanoTime() - sinceNs);
    }

    /** Adds the problems of another part to the status. The source must not block. */
    public void watch(Supplier<List<HealthProblem>> source) {
        otherProblems = source;
    }

    /** Does not block. */
    public Status status() {
        long lagMs = elapsedMs(caughtUpNs);
        List<HealthProblem> problems = new ArrayList<>(otherProblems.get());
        String reason = joined(obstacles(), isSourceFenced ? FENCED : "");
        if (!reason.isEmpty() || lagMs > CHECK_MS) {
            problems.add(ProblemKind.STANDBY_BEHIND.at(
                    "", "the standby is behind: " + (reason.isEmpty() ? "it is still copying" : reason)));
        }
        if (lacksKey) {
            problems.add(ProblemKind.KEY_MISMATCH.at("", "the standby lacks the first site's access.key"));
        }
        String state = isSeeding
                ? "seeding"
                : dataTimeMs == 0
                        ? "empty"
                        : hasCaughtUp && reason.isEmpty() && lagMs <= CHECK_MS ? "following" : "catching-up";
        return new Status(feed.location(), state, dataTimeMs, lagMs, problems);
    }

    /**
     * Fences the first site, and turns the directory into one that a server can open. The standby is closed afterwards,
     * unless the promotion is rejected. One thread at a time may call it.
     *
     * @throws IOException with the reason for an operator
     */
    public Promotion.Result promote(Promotion.Mode mode) throws IOException {
        return new Promotion(this, change, feed, mode, nanoClock).run();
    }

    String gap() {
        return gap;
    }

    /** Returns why the standby does not follow; empty if it does. */
    String obstacles() {
        return joined(gap, failure);
    }

    private static String joined(String... reasons) {
        return Stream.of(reasons).filter(text -> !text.isEmpty()).collect(Collectors.joining("; "));
    }

    /** Returns the time since the last round that had new entries. */
    long quietMs() {
        return elapsedMs(progressNs);
    }

    /** Returns whether the feed had nothing more at some time after the given one. If not, it is asked. */
    boolean isVerifiedSince(long sinceNs) {
        boolean isVerified = verifiedNs - sinceNs > 0;
        isCheckRequested |= !isVerified;
        return isVerified;
    }

    void pause(long ms) throws IOException {
        pacer.pause(ms);
    }

    /** Stops following, and leaves the open copy to the caller. Needs the monitor. */
    void detach() {
        isClosed = true;
        copy = null;
        pacer.stop();
        feed.stop();
    }

    /** Returns whether it has stopped following, for example because a promotion has failed half-way. */
    public boolean isClosed() {
        return isClosed;
    }

    @Override
    public void close() throws IOException {
        Thread running;
        synchronized (this) {
            running = isClosed ? null : thread;
            try (StandbyCopy current = copy) {
                detach();
                if (current != null) {
                    current.logs()
                            .forEach(opened ->
                                    opened.log().checkpointNow(opened.log().lastTimeMs()));
                }
            }
        }
        try {
            if (running != null) {
                running.join(STOP_MS_MAX);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
