package io.ternmq.backup;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.Merges;
import io.ternmq.admin.MetricsSnapshot;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.common.MetricFamilies;
import io.ternmq.admin.problem.ServiceRules;
import io.ternmq.broker.admin.LoggedSettings;
import io.ternmq.broker.admin.ShardAccess;
import io.ternmq.log.LogPin;
import io.ternmq.node.LocalShard;
import io.ternmq.node.admin.AuditRequest;
import io.ternmq.node.admin.local.ShardBackupAdmin;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.shard.BackupPositions;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The backup operations of a shard that this node leads. The metadata shard also runs the server's own backups, each on
 * a short-lived thread. Thread-safe.
 */
public final class ShardBackups implements ShardBackupAdmin, AutoCloseable {
    /** The limit on concurrent listings, so that an unresponsive destination cannot occupy every admin thread. */
    private static final int LISTINGS_MAX = 2;

    private static final long CHECK_MS_MAX = TimeUnit.SECONDS.toMillis(30);
    private static final long RETRY_MS_MAX = TimeUnit.MINUTES.toMillis(5);
    /** A failure at another destination is forgotten at the first success elsewhere after this time. */
    private static final long FAILURE_MS_MAX = TimeUnit.DAYS.toMillis(3);

    /** The least time between two backups that the continuous backup requests. */
    private static final long REQUEST_PAUSE_MS = 5_000;

    private static final long CLAIM_POLL_MS = 50;
    private static final long STOP_MS_MAX = 2_000;
    private static final int TEXT_CHARS_MAX = 1_024;
    private static final Logger LOG = LoggerFactory.getLogger(ShardBackups.class);

    private final LocalShard shard;
    private final BackupSettings settings;
    private final Supplier<ServerAdmin> owner;
    private final LogPins pins;
    private final BackupAttempts attempts;
    private final SiteState site;
    private final Semaphore listings = new Semaphore(LISTINGS_MAX);
    private final AtomicBoolean hasWarnedOfKey = new AtomicBoolean();

    private volatile @Nullable ContinuousBackup continuous;
    private @Nullable Run run;
    private volatile BackupProgress progress = new BackupProgress(1, 1, 0, 0);

    private long notBeforeMs;
    private long nextRequestMs;
    private boolean isClosed;

    private record Run(Thread thread, BackupPacer pacer) {}

    /** @param owner supplies the admin interface of the whole server, with all permissions */
    public ShardBackups(LocalShard shard, BackupSettings settings, Supplier<ServerAdmin> owner) {
        this.shard = shard;
        this.settings = settings;
        this.owner = owner;
        this.pins = new LogPins(shard);
        this.site = new SiteState(shard);
        this.attempts = new BackupAttempts(table().get(BackupAttempts.KEY), value -> put(BackupAttempts.KEY, value));
    }

    /**
     * Starts the schedule, if there is one. Call once, for the metadata shard.
     *
     * @param nodeStartMs when this node started, by its clock
     */
    public void schedule(long nodeStartMs) {
        if (settings.isContinuous()) {
            boolean isInCluster = shard.node().router().metadata().isReplicated();
            startContinuous(isInCluster ? nodeStartMs + shard.broker().timeAheadMs() : Long.MAX_VALUE);
        }
        if (settings.intervalMs() > 0) {
            shard.adminExecutor().schedulePeriodic(checkMs(settings.intervalMs()), _ -> startIfDue());
        }
    }

    private synchronized void startContinuous(long memberSinceMs) {
        if (!isClosed) {
            var started = new ContinuousBackup(site, this::store, owner, this::startForRounds, memberSinceMs);
            continuous = started;
            started.start();
        }
    }

    private synchronized void startForRounds() {
        if (shard.broker().timeMs() >= nextRequestMs) {
            startThread();
        }
    }

    /** Waits until the continuous backup, if there is one, has everything that is acknowledged now. */
    public void flush(long timeoutMs) {
        Optional.ofNullable(continuous).ifPresent(rounds -> rounds.flush(timeoutMs));
    }

    /** Returns how often to check whether a backup is due. The checks split the backup interval evenly. */
    static long checkMs(long intervalMs) {
        return intervalMs / ((intervalMs - 1) / CHECK_MS_MAX + 1);
    }

    /**
     * Returns whether a backup is due, rounding the due time to the nearest periodic check. Without rounding, a check
     * that runs a millisecond early would leave the backup to the next check.
     */
    static boolean isDue(long nowMs, long dueMs, long intervalMs) {
        return dueMs - nowMs <= checkMs(intervalMs) / 2;
    }

    private synchronized void startIfDue() {
        long dueMs = Math.max(notBeforeMs, site.lastOwnBackupMs(0) + settings.intervalMs());
        if (isDue(shard.broker().timeMs(), dueMs, settings.intervalMs()) && !site.isFenced()) {
            var _ = start();
        }
    }

    @Override
    public synchronized BackupStatus status() {
        requireMetadataShard();
        return status(run == null ? null : progress);
    }

    @Override
    public List<HealthProblem> failures() {
        ContinuousBackup rounds = continuous;
        return Merges.concat(
                failures(attempts, this::location, shard.broker().timeMs()),
                rounds == null ? List.of() : rounds.problems());
    }

    /** Like {@link #failures()}, for a node that only follows the metadata shard. */
    public static List<HealthProblem> failures(StateTable metadata, BackupSettings settings, EpochClock clock) {
        var stored = new BackupAttempts(metadata.get(BackupAttempts.KEY), unchanged -> {});
        return failures(stored, () -> location(settings, clock), clock.time());
    }

    private static List<HealthProblem> failures(BackupAttempts attempts, Supplier<String> location, long nowMs) {
        if (attempts.failure("", nowMs) == null) {
            return List.of();
        }
        String own = location.get();
        return Stream.ofNullable(attempts.failure(own, nowMs))
                .map(failure -> ServiceRules.failedBackup(failure.text(own), failure.destination(), own))
                .toList();
    }

    private BackupStatus status(@Nullable BackupProgress running) {
        BackupAttempts.Failure failure = failure();
        String restoreId = table().get(BackupHistory.RESTORE_ID);
        return new BackupStatus(
                location(),
                TimeUnit.MILLISECONDS.toSeconds(settings.intervalMs()),
                settings.keep(),
                last(),
                running,
                failure == null ? null : failure.text(location()),
                restoreId,
                new BackupHistory(shard.broker().shard().logId(), Objects.requireNonNullElse(restoreId, "")).name(),
                failure == null ? null : failure.destination());
    }

    private String location() {
        return location(settings, shard.node().clock());
    }

    private static String location(BackupSettings settings, EpochClock clock) {
        return settings.destination().isEmpty()
                ? ""
                : BackupStore.of(settings.destination(), clock).location();
    }

    private BackupAttempts.@Nullable Failure failure() {
        return attempts.failure(location(), shard.broker().timeMs());
    }

    private @Nullable BackupSummary last() {
        return table().get(SiteState.LAST_BACKUP);
    }

    @Override
    public synchronized List<MetricsSnapshot.Family> metrics() {
        MetricFamilies metrics = new MetricFamilies();
        BackupSummary last = last();
        if (last != null) {
            long ageMs = shard.broker().timeMs()
                    - shard.broker().timeAheadMs()
                    - last.time().toEpochMilli();
            metrics.gauge("ternmq_backup_age_seconds", "Age of the last complete backup")
                    .value(TimeUnit.MILLISECONDS.toSeconds(Math.max(0, ageMs)));
        }
        boolean hasFailed = failure() != null;
        if (shard.number() == 0
                && (hasFailed || last != null || !settings.destination().isEmpty())) {
            metrics.gauge("ternmq_backup_failed", "1 if the last backup to one of the destinations failed")
                    .value(hasFailed ? 1 : 0);
        }
        ContinuousBackup rounds = continuous;
        if (rounds != null && rounds.isLagKnown()) {
            metrics.gauge("ternmq_backup_lag_seconds", "Age of the oldest change that a restore would lack")
                    .value(TimeUnit.MILLISECONDS.toSeconds(rounds.lagMs()));
        }
        return metrics.list();
    }

    @Override
    public List<BackupSummary> list() {
        requireMetadataShard();
        if (!listings.tryAcquire()) {
            throw RejectedException.busy();
        }
        try {
            return settings.destination().isEmpty()
                    ? List.of()
                    : new BackupCatalog(store())
                            .list().stream()
                                    .map(backup -> Objects.requireNonNullElseGet(
                                            backup.summary(), () -> BackupManifest.unreadable(store(), backup.id())))
                                    .toList();
        } catch (NoSuchFileException noneYet) {
            return List.of();
        } catch (IOException e) {
            throw new AdminException(
                    AdminException.Kind.UNAVAILABLE, "backup-failed", "backup.destination: " + e.getMessage());
        } finally {
            listings.release();
        }
    }

    private BackupStore store() {
        return BackupStore.of(settings.destination(), shard.node().clock());
    }

    @Override
    public synchronized BackupStatus start() {
        requireMetadataShard();
        if (settings.destination().isEmpty()) {
            throw AdminException.invalid("backup.destination: not set (expected: a directory or a bucket in the"
                    + " server's settings; 'tern backup DEST' needs none)");
        }
        ContinuousBackup rounds = continuous;
        if (site.isFenced() && (rounds == null || rounds.isReplaced())) {
            throw AdminException.invalid(ContinuousBackup.REPLACED);
        }
        startThread();
        return status();
    }

    private synchronized void startThread() {
        if (run == null && !isClosed) {
            var pacer = new BackupPacer(settings.bytesPerSecond(), shard.node().clock());
            var thread = new Thread(() -> write(pacer), "tern-backup");
            thread.setDaemon(true);
            progress = new BackupProgress(1, shard.node().router().count(), 0, 0);
            run = new Run(thread, pacer);
            thread.start();
        }
    }

    private void write(BackupPacer pacer) {
        long startMs = shard.broker().timeMs();
        String problem = "see the server log";
        long pauseMs = Math.min(settings.intervalMs(), RETRY_MS_MAX);
        try {
            ContinuousBackup rounds = continuous;
            while (rounds != null && !rounds.mayBackUp()) {
                pacer.pause(CLAIM_POLL_MS);
            }
            // The successor of a fenced site decides which backups to keep.
            BackupWriter.Result result = new BackupWriter(owner.get(), store(), pacer, now -> progress = now)
                    .asServer()
                    .run(site.isFenced() ? 0 : settings.keep());
            BackupSummary backup = result.backup();
            LOG.info(
                    "Backup {} is complete in {}: {} of {} bytes copied",
                    backup.id(),
                    backup.destination(),
                    backup.copiedBytes(),
                    backup.bytes());
            if (backup.needsKey() && !hasWarnedOfKey.getAndSet(true)) {
                LOG.warn(
                        "The backup lacks access.key, which users' secrets need. Keep a copy of it, or encrypt the backups");
            }
            problem = result.warning() == null ? null : "backup " + backup.id() + " exists, but " + result.warning();
            // Set the pause before storing the backup time, which may fail. Without the pause, backups would repeat
            // rapidly and the older ones would be pruned.
            pauseMs = startMs + settings.intervalMs() - shard.broker().timeMs();
            site.onOwnBackup(startMs);
        } catch (InterruptedIOException stopped) {
            problem = BackupWriter.reason(stopped);
            pauseMs = settings.intervalMs();
        } catch (IOException | RuntimeException e) {
            problem = BackupWriter.reason(e);
        } finally {
            end(problem, pauseMs);
        }
    }

    private void end(@Nullable String problem, long pauseMs) {
        try {
            if (problem != null && !site.isFenced()) {
                LOG.warn("The backup to {} failed: {}", location(), problem);
                recordAttempt(location(), problem);
            }
        } finally {
            synchronized (this) {
                notBeforeMs = shard.broker().timeMs() + pauseMs;
                nextRequestMs = shard.broker().timeMs() + REQUEST_PAUSE_MS;
                run = null;
            }
        }
    }

    @Override
    public synchronized BackupStatus stop() {
        stopRunning();
        return status();
    }

    private synchronized void stopRunning() {
        if (run != null) {
            run.pacer.stop();
        }
    }

    @Override
    public PinnedLog pin() {
        return pins.pin();
    }

    @Override
    public byte[] wrappedAccessKey(byte[] publicKey) {
        return AccessKeyCopy.wrap(shard.node().authentication().keyInUse(), publicKey);
    }

    @Override
    public long checksum(long pin, long position) {
        return pins.read(pin, log -> log.checksumAt(position));
    }

    @Override
    public Entries readLog(long pin, long position, int bytesMax) {
        checkReadBytes(bytesMax);
        return entries(pins.read(pin, log -> log.read(position, bytesMax)));
    }

    @Override
    public Entries readEntries(long position, int bytesMax) {
        checkReadBytes(bytesMax);
        return entries(pins.readOnce(position, bytesMax));
    }

    private static void checkReadBytes(int bytesMax) {
        if (bytesMax < 1 || bytesMax > READ_BYTES_MAX) {
            throw AdminException.invalid("bytes: " + bytesMax + " (expected: 1.." + READ_BYTES_MAX + ")");
        }
    }

    private static Entries entries(LogPin.Run read) {
        int checksum = BackupPiece.checksum(read.bytes(), read.bytes().length);
        return new Entries(read.bytes(), checksum, read.isCorrupt(), read.lastPosition(), read.lastChecksum());
    }

    @Override
    public byte[] readCheckpoint(long pin, long position, long offset) {
        return pins.read(pin, log -> log.readCheckpoint(position, offset, READ_BYTES_MAX));
    }

    @Override
    public void release(long pin) {
        pins.release(pin);
    }

    @Override
    public void copied(String destination, long position) {
        if (position < 0 || position > shard.broker().shard().stats().committedPosition()) {
            throw AdminException.invalid("position: " + position + " (expected: one within the log)");
        }
        if (site.isFenced()) { // such a site can be backed up, but records nothing
            return;
        }
        String id = idOf(destination);
        boolean _ = new LoggedSettings(new ShardAccess(shard.broker())).change(edit -> {
            edit.requireSpace();
            edit.put(BackupPositions.KEY, BackupPositions.of(edit.table()).with(id, position, edit.nowMs()));
            return true;
        });
    }

    private String idOf(String destination) {
        return location().equals(destination) ? BackupPositions.OWN : Integer.toHexString(destination.hashCode());
    }

    @Override
    public void report(String destination, @Nullable String failure) {
        requireMetadataShard();
        checkLength(destination.length());
        if (failure == null && shard.node().router().metadata().isReplicated()) {
            identifyFirstTimeline();
        }
        recordAttempt(destination, failure);
    }

    private void recordAttempt(String destination, @Nullable String failure) {
        if (attempts.report(destination, failure, shard.broker().timeMs())) {
            try {
                var _ = AuditRequest.ofServer("backup failed", destination, "failed: " + failure)
                        .appendTo(shard);
            } catch (RejectedException rejection) {
                LOG.warn("Failed to write a failed backup to the audit log: {}", rejection.getMessage());
            }
        }
    }

    /**
     * A cluster's id derives from its addresses, so it recurs if all nodes lose their disks. A cluster that has backups
     * from an older version stays on their history.
     */
    private void identifyFirstTimeline() {
        boolean _ = new LoggedSettings(new ShardAccess(shard.broker())).change(edit -> {
            boolean isNew = edit.table().get(BackupHistory.RESTORE_ID) == null
                    && edit.table().get(SiteState.LAST_BACKUP) == null;
            if (isNew) {
                edit.put(BackupHistory.RESTORE_ID, BackupHistory.newRestoreId(1));
            }
            return isNew;
        });
    }

    @Override
    public void complete(BackupSummary backup) {
        requireMetadataShard();
        checkLength(backup.id().length()
                + backup.destination().length()
                + String.valueOf(backup.history()).length());
        if (site.isFenced()) {
            return;
        }
        put(SiteState.LAST_BACKUP, backup);
        long nowMs = shard.broker().timeMs();
        BackupPositions positions = BackupPositions.of(table());
        attempts.complete(
                backup.destination(),
                other -> other.destination().equals(location())
                        || (positions.has(idOf(other.destination())) && nowMs - other.reportedMs() < FAILURE_MS_MAX),
                nowMs);
    }

    @Override
    public Site follow(String destination, int standbyLevel) {
        requireMetadataShard();
        checkLength(destination.length());
        if (site.site() == null && shard.node().router().metadata().isReplicated()) {
            identifyFirstTimeline();
        }
        return site.follow(idOf(destination), destination, standbyLevel);
    }

    @Override
    public @Nullable Site site() {
        return site.site();
    }

    @Override
    public ShardEnd end() {
        return pins.end();
    }

    @Override
    public String fence(String replaced, String successor) {
        String winner = site.fence(replaced, successor);
        LOG.warn("Shard {} is fenced for the site {}", shard.number(), winner);
        stopRunning();
        return winner;
    }

    private static void checkLength(int length) {
        if (length > TEXT_CHARS_MAX) {
            throw AdminException.invalid(
                    "destination: " + length + " characters (expected: at most " + TEXT_CHARS_MAX + ")");
        }
    }

    private StateTable table() {
        return shard.broker().catalog().table();
    }

    private <V> void put(StateKey<V> key, V value) {
        new LoggedSettings(new ShardAccess(shard.broker())).put(key, value);
    }

    private void requireMetadataShard() {
        if (shard.number() != 0) {
            throw AdminException.invalid("backups: not known to this shard; send the request to "
                    + shard.node().router().metadata().brokerName());
        }
    }

    /**
     * Stops a running backup without interrupting its thread. An interrupt would close the log files that the thread is
     * reading.
     */
    @Override
    public void close() {
        Run running;
        synchronized (this) {
            isClosed = true;
            running = run;
        }
        Optional.ofNullable(continuous).ifPresent(ContinuousBackup::stop);
        try {
            if (running != null) {
                running.pacer.stop();
                running.thread.join(STOP_MS_MAX);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            pins.close();
        }
    }
}
