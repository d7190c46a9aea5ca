package io.ternmq.backup;

import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.problem.ProblemKind;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Uploads the rounds of a site, obeys its fence and audits its destination, for as long as this node leads the metadata
 * shard. Each duty has a thread, so that a slow request of one cannot delay the others. Thread-safe.
 */
final class ContinuousBackup {
    static final String REPLACED = "backup.destination: it belongs to the site that has replaced this one;"
            + " 'tern backup DEST' writes to another";
    static final long AUDIT_MS = 10_000;
    /** A lag or a failure beyond this is a problem. It is longer than an election. */
    static final long LAG_MS_MAX = 10_000;

    /** Damage that returns within this time after a backup is repaired ever less often. */
    private static final long RELAPSE_MS = TimeUnit.HOURS.toMillis(1);

    private static final long POLL_MS = 20;
    private static final Logger LOG = LoggerFactory.getLogger(ContinuousBackup.class);

    private final SiteState state;
    private final BackupStore auditedStore;
    private final Supplier<ServerAdmin> owner;
    private final Runnable requestBackup;
    private final RoundUpload upload;
    private final FenceWatch fenceWatch;
    private final BackupPacer pacer;
    private final long startMs;

    private volatile RoundAudit.@Nullable Damage damage;
    private @Nullable RoundAudit audit;
    private long damagedMs;
    private long repairPauseMs;
    private long repairMs;

    /**
     * @param requestBackup starts an ordinary backup, unless one is running or has just ended
     * @param memberSinceMs see {@link WriterClaim}
     */
    ContinuousBackup(
            SiteState state,
            Supplier<BackupStore> stores,
            Supplier<ServerAdmin> owner,
            Runnable requestBackup,
            long memberSinceMs) {
        this.state = state;
        this.auditedStore = stores.get();
        this.owner = owner;
        this.requestBackup = requestBackup;
        this.fenceWatch = new FenceWatch(state, stores.get(), owner);
        this.upload = new RoundUpload(state, stores.get(), owner, requestBackup, fenceWatch::isFenced, memberSinceMs);
        this.pacer = new BackupPacer(0, state.shard().node().clock());
        this.startMs = state.nowMs();
    }

    /** Returns the duties by name. Each call of one returns the pause before the next. */
    Map<String, LongSupplier> duties() {
        return new TreeMap<>(Map.of("rounds", upload::step, "fence", fenceWatch::step, "audit", this::audit));
    }

    void start() {
        duties().forEach((name, duty) -> Bounded.start("tern-backup-" + name, () -> repeat(duty)));
    }

    private void repeat(LongSupplier duty) {
        try {
            for (long pauseMs = 0; ; ) {
                pacer.pause(pauseMs);
                try {
                    pauseMs = duty.getAsLong();
                } catch (OutOfMemoryError e) {
                    pauseMs = SiteTiming.ROUND_MS; // the lag shows it if it lasts
                }
            }
        } catch (IOException stopped) {
            // The next leader continues.
        }
    }

    void stop() {
        pacer.stop();
    }

    private long audit() {
        RoundUpload.Status now = upload.status();
        if (now.phase() != RoundUpload.Phase.WRITING) {
            damage = now.phase() == RoundUpload.Phase.REPLACED ? null : damage;
            return SiteTiming.HEARTBEAT_MS;
        }
        try {
            if (audit == null || !audit.history().equals(now.history())) {
                audit = new RoundAudit(new StoredRounds(auditedStore, now.history()));
            }
            onAudit(audit.check());
            var _ = owner.get()
                    .backups()
                    .follow(auditedStore.location(), StandbyReports.lowestLevel(auditedStore, state.clockMs()));
        } catch (IOException | RuntimeException e) {
            // The heartbeats report a destination that fails.
            LOG.debug("Failed to audit the continuous backup, retrying: {}", e.toString());
        }
        return damage == null ? AUDIT_MS : SiteTiming.HEARTBEAT_MS;
    }

    private void onAudit(RoundAudit.@Nullable Damage found) {
        RoundAudit.Damage before = damage;
        damage = found;
        long nowMs = state.nowMs();
        if (found != null && (before == null || !before.backupId().equals(found.backupId()))) {
            // Each backup counts towards backup.keep, so a store that keeps losing files must not push out the old
            // ones.
            repairPauseMs = nowMs - damagedMs > RELAPSE_MS ? 0 : Math.min(RELAPSE_MS, 2 * repairPauseMs + 1_000);
            damagedMs = nowMs;
            repairMs = nowMs + repairPauseMs;
            LOG.warn("The continuous backup cannot be restored, and needs another backup: {}", found.reason());
        }
        if (found != null && nowMs >= repairMs) {
            requestBackup.run();
        }
    }

    /**
     * Returns whether the server may add an ordinary backup to its destination; false while that is open.
     *
     * @throws IOException with the reason why it may not
     */
    boolean mayBackUp() throws IOException {
        RoundUpload.Status now = upload.status();
        if (now.phase() == RoundUpload.Phase.REPLACED) {
            throw new IOException(REPLACED);
        } else if (now.phase() == RoundUpload.Phase.CLAIMING && isFailing(now)) {
            throw new IOException(reason(now));
        }
        return now.phase() != RoundUpload.Phase.CLAIMING;
    }

    boolean isReplaced() {
        return upload.status().phase() == RoundUpload.Phase.REPLACED;
    }

    private boolean isFailing(RoundUpload.Status now) {
        return state.nowMs() - now.succeededMs() > LAG_MS_MAX;
    }

    /** Waits until the rounds have everything that is acknowledged now, and logs it if they do not. */
    void flush(long timeoutMs) {
        long wantedMs = state.nowMs();
        try {
            for (long leftMs = timeoutMs; leftMs > 0 && isWorthWaiting(wantedMs); leftMs -= POLL_MS) {
                pacer.pause(POLL_MS);
            }
        } catch (IOException interrupted) {
            // The warning below covers it.
        }
        RoundUpload.Status now = upload.status();
        if (now.phase() != RoundUpload.Phase.REPLACED && (now.storedMs() <= wantedMs || damage != null)) {
            LOG.warn("Stopping, although the continuous backup lacks the last {} ms: {}", lagMs(), reason(now));
        }
    }

    private boolean isWorthWaiting(long wantedMs) {
        RoundUpload.Status now = upload.status();
        return now.phase() != RoundUpload.Phase.REPLACED && now.storedMs() <= wantedMs && !isFailing(now);
    }

    /** Returns the age of the oldest change that a restore would lack, or more. */
    long lagMs() {
        RoundUpload.Status now = upload.status();
        RoundAudit.Damage found = damage;
        long nowMs = state.nowMs();
        long storedMs = now.storedMs();
        if (now.phase() == RoundUpload.Phase.REPLACED) {
            return 0;
        } else if (found != null && found.intactMs() > 0) {
            storedMs = Math.min(storedMs, found.intactMs());
        } else if (found != null) {
            storedMs = 0;
        }
        return Math.max(0, nowMs - (storedMs > 0 ? storedMs : state.lastOwnBackupMs(startMs)));
    }

    /** False while the store has not responded after a start, when {@link #lagMs} would show as a peak. */
    boolean isLagKnown() {
        RoundUpload.Status now = upload.status();
        return now.storedMs() > 0 || !now.failure().isEmpty() || state.nowMs() - startMs > SiteTiming.HEARTBEAT_MS;
    }

    private String reason(RoundUpload.Status now) {
        RoundAudit.Damage found = damage;
        if (!now.failure().isEmpty()) {
            return now.failure();
        } else if (found != null) {
            return found.reason() + ", so the server takes another backup";
        }
        return now.phase() == RoundUpload.Phase.CLAIMING && !isFailing(now)
                ? "after its start, the server makes sure that no other one writes to its destination"
                : "the destination is slower than the sends, or does not respond";
    }

    List<HealthProblem> problems() {
        RoundUpload.Status now = upload.status();
        String fenceProblem = fenceWatch.problem(LAG_MS_MAX);
        String text = null;
        boolean isBehind = damage != null || isFailing(now) || (isLagKnown() && lagMs() > LAG_MS_MAX);
        if (isBehind && now.phase() != RoundUpload.Phase.REPLACED) {
            text = "is behind: " + reason(now);
        } else if (fenceProblem != null) {
            text = "cannot look for a fence, or record it: " + fenceProblem;
        }
        return text == null ? List.of() : List.of(ProblemKind.BACKUP_BEHIND.at("", "the continuous backup " + text));
    }
}
