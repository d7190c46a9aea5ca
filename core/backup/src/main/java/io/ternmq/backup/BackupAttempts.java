package io.ternmq.backup;

import io.ternmq.backup.legacy.BackupAttemptsText;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateType;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The backups that are running or have failed, by destination. They are kept in the log, so that a failure outlasts
 * a restart or a leader change. Thread-safe; changes block on the shard.
 */
final class BackupAttempts {
    static final StateKey<BackupAttempt.All> KEY = StateType.of(
                    StateKind.BACKUP_ATTEMPTS, BackupAttempt.All.class, new BackupAttemptsText())
            .key();

    /** A backup whose writer is silent for this long has been killed or cut off. */
    static final long SILENCE_MS_MAX = TimeUnit.MINUTES.toMillis(15);

    private static final int COUNT_MAX = 8;
    private static final int FAILURE_CHARS_MAX = 1_024;
    private static final Logger LOG = LoggerFactory.getLogger(BackupAttempts.class);

    private final Consumer<BackupAttempt.All> store;
    /** Oldest first. */
    private volatile List<BackupAttempt> attempts;

    record Failure(String destination, String reason) {
        /** Names the destination unless it is the server's own. */
        String text(String ownDestination) {
            return destination.equals(ownDestination) ? reason : "to " + destination + ": " + reason;
        }
    }

    BackupAttempts(BackupAttempt.@Nullable All stored, Consumer<BackupAttempt.All> store) {
        this.store = store;
        this.attempts = stored == null ? List.of() : stored.attempts();
    }

    /**
     * @param failure null if the backup is running
     * @return whether this is a new failure, and not a second report of the last one
     */
    synchronized boolean report(String destination, @Nullable String failure, long nowMs) {
        boolean isNew = failure != null;
        List<BackupAttempt> updated = new ArrayList<>();
        String reason = failure == null ? null : failure.substring(0, Math.min(FAILURE_CHARS_MAX, failure.length()));
        for (BackupAttempt attempt : attempts) {
            if (!attempt.destination().equals(destination)) {
                updated.add(attempt);
            } else if (failure == null) {
                reason = attempt.failureAt(nowMs);
            } else {
                isNew = attempt.isRunning() || !Objects.equals(attempt.failureAt(nowMs), reason);
            }
        }
        updated.add(new BackupAttempt(destination, failure == null, nowMs, reason));
        set(updated.subList(Math.max(0, updated.size() - COUNT_MAX), updated.size()));
        return isNew;
    }

    /**
     * Forgets the destination's attempt. Also forgets the failures of destinations that are not in use, such as a
     * mistyped one, since nothing else would ever clear them.
     */
    synchronized void complete(String destination, Predicate<BackupAttempt> isInUse, long nowMs) {
        set(attempts.stream()
                .filter(other -> !other.destination().equals(destination))
                .filter(other ->
                        isInUse.test(other) || (other.isRunning() && nowMs - other.reportedMs() <= SILENCE_MS_MAX))
                .toList());
    }

    /** Returns the failure of the preferred destination, or else the newest one. */
    @Nullable
    Failure failure(String preferred, long nowMs) {
        Failure found = null;
        for (BackupAttempt attempt : attempts) {
            String reason = attempt.failureAt(nowMs);
            if (reason != null && (found == null || !found.destination.equals(preferred))) {
                found = new Failure(attempt.destination(), reason);
            }
        }
        return found;
    }

    private void set(List<BackupAttempt> updated) {
        attempts = List.copyOf(updated);
        try {
            store.accept(new BackupAttempt.All(attempts));
        } catch (RejectedException e) { // a full disk must not hide a failed backup
            LOG.warn("Failed to store the state of backups, which a restart will therefore forget: {}", e.getMessage());
        }
    }
}
