package io.ternmq.backup;

import io.ternmq.admin.BackupAdmin;
import io.ternmq.admin.ServerAdmin;
import java.io.IOException;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a site's {@link RoundWriter} going: it requests the backups that the rounds need, and leaves a history that
 * another server has continued. One thread calls {@link #step}, and any may read the status.
 */
final class RoundUpload {
    /** A destination that has lost the backups may be a share that is about to be mounted again. */
    private static final long REMOUNT_MS_MAX = 10_000;

    private static final long RESTING_MS = 30_000;
    private static final Logger LOG = LoggerFactory.getLogger(RoundUpload.class);

    private final SiteState state;
    private final BackupStore store;
    private final Supplier<ServerAdmin> owner;
    private final Runnable requestBackup;
    private final BooleanSupplier isFenced;
    private final long memberSinceMs;
    private final OtherHistories others;

    private @Nullable RoundWriter writer;
    private long foundBackupMs;
    private volatile Status status;

    enum Phase {
        /** It is open whether another server writes to the destination. */
        CLAIMING,
        /** The history needs a backup before its first round. */
        NO_BACKUP,
        WRITING,
        /** The site is fenced, and its successor continues the history. */
        REPLACED
    }

    /**
     * @param storedMs the store has everything that was acknowledged until this log time; 0 while that is unknown
     * @param succeededMs when the last step without a failure began
     * @param failure that of the last step; empty for none
     */
    record Status(Phase phase, String history, long storedMs, long succeededMs, String failure) {}

    RoundUpload(
            SiteState state,
            BackupStore store,
            Supplier<ServerAdmin> owner,
            Runnable requestBackup,
            BooleanSupplier isFenced,
            long memberSinceMs) {
        this.state = state;
        this.store = store;
        this.owner = owner;
        this.requestBackup = requestBackup;
        this.isFenced = isFenced;
        this.memberSinceMs = memberSinceMs;
        this.others = new OtherHistories(store);
        this.foundBackupMs = state.nowMs();
        this.status = new Status(Phase.CLAIMING, "", 0, foundBackupMs, "");
    }

    Status status() {
        return status;
    }

    /** Returns the pause before the next step. */
    long step() {
        long beginMs = state.nowMs();
        try {
            RoundWriter.Result result = write(writer(), beginMs);
            status = new Status(status.phase, status.history, status.storedMs, beginMs, "");
            return result == RoundWriter.Result.BACKLOG
                    ? 0
                    : Math.max(0, SiteTiming.ROUND_MS - (state.nowMs() - beginMs));
        } catch (IOException | RuntimeException e) {
            status = new Status(
                    status.phase, status.history, status.storedMs, status.succeededMs, BackupWriter.reason(e));
            return status.phase == Phase.REPLACED ? RESTING_MS : SiteTiming.ROUND_MS;
        }
    }

    private RoundWriter writer() throws IOException {
        if (writer == null) {
            BackupAdmin backups = owner.get().backups();
            var _ = backups.follow(store.location(), StandbyReports.lowestLevel(store, state.clockMs()));
            String history = Objects.requireNonNull(backups.status().history());
            writer = new RoundWriter(new StoredRounds(store, history), state::nowMs, isFenced, memberSinceMs);
            status = new Status(Phase.CLAIMING, history, 0, status.succeededMs, status.failure);
        }
        return writer;
    }

    private RoundWriter.Result write(RoundWriter current, long beginMs) throws IOException {
        try {
            RoundWriter.Result result = current.write(owner.get());
            foundBackupMs = beginMs;
            enter(result == RoundWriter.Result.CLAIMING ? Phase.CLAIMING : Phase.WRITING, current.storedMs());
            return result;
        } catch (RoundWriter.NoBackupException none) {
            return awaitFirstBackup(beginMs);
        } catch (GapException gap) {
            onGap(gap, current);
            throw gap;
        } catch (IOException | RuntimeException e) {
            enter(current.isOwner() ? Phase.WRITING : status.phase, current.storedMs());
            throw e;
        }
    }

    private void enter(Phase phase, long storedMs) {
        status = new Status(phase, status.history, storedMs, status.succeededMs, status.failure);
    }

    private RoundWriter.Result awaitFirstBackup(long nowMs) throws IOException {
        if (state.hasBackupIn(store.location(), status.history) && nowMs - foundBackupMs < REMOUNT_MS_MAX) {
            enter(Phase.CLAIMING, status.storedMs);
            throw new IOException(store.location() + " has lost this site's backups; is it mounted?");
        }
        if (status.phase != Phase.NO_BACKUP) {
            enter(Phase.CLAIMING, 0);
            if (!others.haveEnded(status.history, state::nowMs)) {
                return RoundWriter.Result.CLAIMING;
            }
            enter(Phase.NO_BACKUP, 0);
        }
        requestBackup.run();
        throw new IOException("the first backup is not complete yet");
    }

    private void onGap(GapException gap, RoundWriter current) {
        if (!gap.isDivergence()) {
            enter(current.isOwner() ? Phase.WRITING : Phase.CLAIMING, current.storedMs());
            requestBackup.run();
        } else if (state.isFenced()) {
            enter(Phase.REPLACED, current.storedMs());
        } else {
            enter(Phase.CLAIMING, 0);
            state.leaveHistory(status.history);
            writer = null;
            LOG.warn(
                    "This server leaves the history {}, because it is a copy or its disk was rolled back: {}",
                    status.history,
                    gap.getMessage());
        }
    }
}
