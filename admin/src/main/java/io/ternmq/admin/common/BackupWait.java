package io.ternmq.admin.common;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.BackupAdmin;
import io.ternmq.admin.BackupAdmin.BackupProgress;
import io.ternmq.admin.BackupAdmin.BackupStatus;
import io.ternmq.admin.BackupAdmin.BackupSummary;
import java.util.function.Consumer;

/** Starts a backup to the server's configured destination, and waits for the result. */
public final class BackupWait {
    private static final long POLL_MS = 200;

    private BackupWait() {}

    /**
     * @throws AdminException if the backup fails or the thread is interrupted; an interrupt does not stop the backup
     */
    public static BackupSummary run(BackupAdmin backups, Consumer<BackupProgress> progress) {
        BackupStatus status = backups.start();
        BackupSummary before = status.last();
        while (status.running() != null) {
            progress.accept(status.running());
            try {
                Thread.sleep(POLL_MS); // the server sends no notification
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw failed("interrupted; the backup continues");
            }
            status = backups.status();
        }
        BackupSummary last = status.last();
        if (status.failure() != null
                && (status.failedDestination() == null || status.destination().equals(status.failedDestination()))) {
            throw failed("the backup failed: " + status.failure());
        }
        if (last == null || last.equals(before)) {
            throw failed("the backup was ended by a restart or a leader change; start it again");
        }
        return last;
    }

    private static AdminException failed(String detail) {
        return new AdminException(AdminException.Kind.UNAVAILABLE, "backup-failed", detail);
    }
}
