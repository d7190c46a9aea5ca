package io.ternmq.admin;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Backups. The server writes only to the destination in its settings. For any other destination, the caller pins and
 * reads each shard's log and writes the backup itself. Reading a log needs the administrator role, because a log holds
 * every message and user.
 */
public interface BackupAdmin {
    /** The maximum size of one read, unless a single log entry is larger. */
    int READ_BYTES_MAX = 1024 * 1024;

    /** Returned in place of a position or checksum if the log has no valid entry. */
    long NO_ENTRY = -1;

    /** The id of the silence that keeps a restored server from notifying the alert channels of the original. */
    String RESTORE_SILENCE = "restore";

    BackupStatus status();

    /** Returns the backups in the server's destination, newest first; none if it has no destination. */
    List<BackupSummary> list();

    /** Starts a backup to the server's destination, unless one is running. {@link #status} reports its progress. */
    @Audited("backup start")
    @Requires(Role.ADMIN)
    BackupStatus start();

    /** Asks the running backup to stop. Earlier backups stay as they are. */
    @Audited("backup stop")
    @Requires(Role.ADMIN)
    BackupStatus stop();

    /**
     * Pins one shard's log for a backup to read. The pin covers everything acknowledged so far. A pin that is unused
     * for five minutes is released.
     */
    @Audited("backup read")
    @Requires(Role.ADMIN)
    PinnedLog pin();

    /**
     * Returns the key that encrypts users' secrets, for an encrypted backup. Throws if no secret depends on it.
     *
     * @param publicKey an RSA key in X.509 form, with which the result is encrypted by OAEP
     */
    @Audited(
            value = "backup read key",
            parameters = {})
    @Requires(Role.ADMIN)
    default byte[] wrappedAccessKey(byte[] publicKey) {
        throw AdminException.unsupported("a backup of access.key");
    }

    /** Returns the checksum of the pinned entry at the position, or {@link #NO_ENTRY}. */
    @Requires(Role.ADMIN)
    long checksum(long pin, long position);

    /** Reads entries of one segment. This unpins the earlier segments, which cannot be read afterwards. */
    @Requires(Role.ADMIN)
    Entries readLog(long pin, long position, int bytesMax);

    /** Reads a chunk of a checkpoint. {@code position} identifies the checkpoint's {@link Base}. */
    @Requires(Role.ADMIN)
    byte[] readCheckpoint(long pin, long position, long offset);

    @Requires(Role.ADMIN)
    void release(long pin);

    /**
     * Tells one shard how far a finished backup has copied its log. The shard keeps the log from there on for the next
     * backup. Servers whose {@link PinnedLog#clock} is null do not have this operation.
     *
     * @param position the position of the last entry that was copied
     */
    @Requires(Role.ADMIN)
    void copied(String destination, long position);

    /**
     * Reports a backup that the caller writes. One that is neither reported again nor completed within 15 minutes counts
     * as failed. Servers whose {@link BackupStatus#history} is null do not have this operation.
     *
     * @param failure why it failed; null while it is running
     */
    @Requires(Role.ADMIN)
    void report(String destination, @Nullable String failure);

    /** Records a finished backup as the server's most recent backup. */
    @Audited(value = "backup complete", parameters = "*")
    @Requires(Role.ADMIN)
    void complete(BackupSummary backup);

    /**
     * Announces a continuous backup or a standby, and returns the site's identity, which the first call creates.
     *
     * @param standbyLevel the highest feature level that all standbys of this destination support; 0 if there is none.
     *     For three days, no upgrade beyond it can be finalized.
     */
    @Requires(Role.ADMIN)
    Site follow(String destination, int standbyLevel);

    /** Returns the site's identity; null if it has never had a continuous backup or a standby. */
    @Requires(Role.ADMIN)
    @Nullable
    Site site();

    /** Returns the durable end of one shard's log. It covers everything acknowledged so far, and the offsets. */
    @Requires(Role.ADMIN)
    ShardEnd end();

    /**
     * Like {@link #readLog}, without a pin. Fails with the code {@code segment-freed} if the log lacks the position.
     */
    @Requires(Role.ADMIN)
    Entries readEntries(long position, int bytesMax);

    /**
     * Makes one shard read-only for good, because a standby has replaced its site. No audit entry can follow that.
     *
     * @param site the id of the replaced site; any other site rejects the call
     * @return the successor of the first such call
     */
    @Requires(Role.ADMIN)
    String fence(String site, String successor);

    /**
     * A server or cluster, from its creation, restore or promotion until it is fenced.
     *
     * @param predecessor the id of the site that it has replaced; empty for none
     * @param abandonedHistory the history that the last unplanned promotion has left; empty for none
     * @param branchTimesMs by shard, the log time until which this site has every message of that history
     * @param earlierBranches those of the unplanned promotions before the last, oldest first; null for none
     */
    record Site(
            String id,
            String predecessor,
            String abandonedHistory,
            List<Long> branchTimesMs,
            @Nullable List<Branch> earlierBranches) {
        /** Returns where this site's log has left other histories, oldest first. */
        public List<Branch> branches() {
            List<Branch> all = new ArrayList<>(earlierBranches == null ? List.of() : earlierBranches);
            if (!abandonedHistory.isEmpty()) {
                all.add(new Branch(abandonedHistory, branchTimesMs));
            }
            return all;
        }

        /**
         * Returns the branches that limit what this site's log shares with that of another site. The earliest counts.
         *
         * @param history the other log's
         * @param ofOther the other site's own {@link #branches}
         * @return none if the logs have no history in common that this site remembers
         */
        public List<Branch> branchesFrom(String history, List<Branch> ofOther) {
            List<Branch> found = List.of();
            for (Branch own : branches()) {
                if (own.history.equals(history)) {
                    return List.of(own);
                }
                for (Branch other : ofOther) {
                    found = other.history.equals(own.history) ? List.of(own, other) : found;
                }
            }
            return found;
        }
    }

    /**
     * Where an unplanned promotion has left a history.
     *
     * @param timesMs by shard, the log time until which the promoted site has every message of that history
     */
    record Branch(String history, List<Long> timesMs) {}

    /**
     * The end of a shard's log. The components are those of {@link PinnedLog}.
     *
     * @param restoreId as in {@link BackupStatus}, or empty; only the metadata shard's counts
     */
    record ShardEnd(
            long logId,
            long position,
            long timeMs,
            String clock,
            int dataFormat,
            String keyFingerprint,
            String restoreId,
            boolean coordinatesTransactions) {}

    /**
     * @param time the backup holds everything that was acknowledged until this time
     * @param earliest the earliest point in time that it can restore
     * @param bytes its size, including what it shares with other backups
     * @param copiedBytes the bytes that it does not share with earlier backups
     * @param needsKey whether it holds secrets that are encrypted with the server's key, and lacks that key
     * @param history whose backup it is: the cluster id, the timeline number and, after a restore or a rescue, a random
     *     suffix; null if that is unknown
     * @param damaged whether one of its files is known to be missing or corrupt
     */
    record BackupSummary(
            String id,
            String destination,
            Instant time,
            Instant earliest,
            int shards,
            long bytes,
            long copiedBytes,
            boolean corrupt,
            boolean needsKey,
            @Nullable String history,
            boolean damaged) {
        public BackupSummary(
                String id,
                String destination,
                Instant time,
                Instant earliest,
                int shards,
                long bytes,
                long copiedBytes,
                boolean corrupt,
                boolean needsKey) {
            this(id, destination, time, earliest, shards, bytes, copiedBytes, corrupt, needsKey, null, false);
        }
    }

    /**
     * The progress of a backup, which copies one shard after the other.
     *
     * @param shard the current one, counted from 1
     * @param copiedBytes the bytes of this shard's log that are copied so far
     * @param totalBytes the bytes of this shard's log to copy
     */
    record BackupProgress(int shard, int shards, long copiedBytes, long totalBytes) {}

    /**
     * @param destination the server's configured destination; empty if it has none
     * @param intervalSeconds the time between scheduled backups; 0 without a schedule
     * @param keep the number of backups that the server keeps; 0 for all
     * @param last the last complete backup, wherever it was written
     * @param failure why the last backup to {@code failedDestination} failed or has a problem; null after a success
     * @param restoreId the random id of the restore that created this server's data, or of a cluster's first timeline;
     *     null otherwise
     * @param history the history that this server's backups belong to; null if the server is too old to know
     * @param failedDestination the server's own if that has a failure; null without one, and from older servers
     */
    record BackupStatus(
            String destination,
            long intervalSeconds,
            int keep,
            @Nullable BackupSummary last,
            @Nullable BackupProgress running,
            @Nullable String failure,
            @Nullable String restoreId,
            @Nullable String history,
            @Nullable String failedDestination) {
        public BackupStatus(
                String destination,
                long intervalSeconds,
                int keep,
                @Nullable BackupSummary last,
                @Nullable BackupProgress running,
                @Nullable String failure,
                @Nullable String restoreId) {
            this(destination, intervalSeconds, keep, last, running, failure, restoreId, null, null);
        }
    }

    /**
     * A shard's log, as it was pinned.
     *
     * @param dataFormat the highest format of a data directory that the server may have written
     * @param timeMs the shard's time when the log was pinned
     * @param keyFingerprint identifies the key that encrypts secrets; empty if there are none
     * @param clock how the shard's time relates to the system clock; empty if they are equal, null if the server is
     *     too old to know
     * @param coordinatesTransactions whether the log may hold decisions of Kafka transactions, whose records are in other
     *     shards
     * @param freed the ranges that the log's records have deleted, of which some may still be among the segments; null
     *     if the server is too old to know
     */
    record PinnedLog(
            long pin,
            int dataFormat,
            long logId,
            long timeMs,
            List<Extent> segments,
            List<Base> bases,
            String keyFingerprint,
            @Nullable String clock,
            boolean coordinatesTransactions,
            @Nullable List<Extent> freed) {}

    record Extent(long begin, long end) {}

    /**
     * A starting point for replaying a log: a checkpoint, or the empty state if the position is 0.
     *
     * @param startPosition the first log position that a replay needs
     * @param timeMs the earliest time that it can restore
     * @param bytes the size of the checkpoint
     * @param freed the ranges that a replay does not need; null if the server is too old to know
     */
    record Base(
            long position,
            long startPosition,
            long timeMs,
            long bytes,
            @Nullable List<Extent> freed) {}

    /**
     * Whole log entries, or a corrupt range.
     *
     * @param checksum the CRC-32C of the bytes
     * @param lastPosition the position of the last valid entry, or {@link #NO_ENTRY}
     */
    @SuppressWarnings("ArrayRecordComponent") // instances are never compared, so an array component is safe
    record Entries(byte[] bytes, int checksum, boolean corrupt, long lastPosition, long lastChecksum) {}
}
