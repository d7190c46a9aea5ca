package io.ternmq.backup.standby;

import io.ternmq.admin.BackupAdmin.Branch;
import io.ternmq.admin.BackupAdmin.Site;
import io.ternmq.backup.BackupHistory;
import io.ternmq.backup.Bounded;
import io.ternmq.backup.CommitDecisions;
import io.ternmq.backup.Fence;
import io.ternmq.backup.Restore;
import io.ternmq.backup.RestoredSettings;
import io.ternmq.backup.RestoredTransactions;
import io.ternmq.backup.SiteState;
import io.ternmq.backup.standby.StandbyDirectory.Phase;
import io.ternmq.log.DataFormat;
import io.ternmq.protocol.file.AtomicFile;
import io.ternmq.shard.OfflineSettings;
import io.ternmq.shard.PartitionEpochs;
import io.ternmq.shard.ShardLog;
import io.ternmq.shard.SiteFence;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The steps by which a directory changes between a site and a standby. Each may be repeated after a crash. */
record SiteChange(StandbyDirectory directory, Restore.LogOpener opener) {
    private static final long ASK_MS_MAX = 5_000;
    /** A transaction's start has the time of its coordinator, and its messages that of their shard. */
    private static final long CLOCK_SKEW_MS_MAX = 10_000;
    /** The tail of an older failover cannot be compared any more. */
    private static final int EARLIER_BRANCHES_MAX = 16;
    /** Fences diverged logs whose site has never learnt its successor. */
    private static final String UNKNOWN_SUCCESSOR = "unknown";

    private static final Logger LOG = LoggerFactory.getLogger(SiteChange.class);

    /**
     * Makes the directory a standby's, and finishes an interrupted change.
     *
     * @param ofSite keeps the segments that a site's backups need
     * @return false if it holds a promoted site, which must be served
     */
    boolean prepare(Feed feed, Restore.LogOpener ofSite) throws IOException {
        if (!directory.exists()) {
            DataFormat.check(directory.data());
            if (!Files.exists(Restore.logDirectory(directory.data(), 0))) {
                requireAllShards(0, 1);
            } else if (!isReplaced(feed, ofSite)) {
                return false;
            }
            directory.create();
        }
        switch (directory.phase()) {
            case ADOPTING -> adopt();
            case FOLLOWING -> directory.deleteOtherCopies();
            case SWITCHING, FAILING_OVER -> finishPromotion(StandbyCopy.open(directory.copy(), opener));
            case MOVING -> directory.release();
        }
        return directory.exists();
    }

    /** A node's Raft logs are deleted, and the tail of a missing shard would go unnoticed. */
    private void requireAllShards(int count, int expected) throws IOException {
        if (count < expected && DataFormat.belongsToCluster(directory.data())) {
            throw new IOException(directory.data() + " belongs to a node of a cluster that lacks shard " + count
                    + " (expected with --standby: a node that has every shard, or an empty directory)");
        }
    }

    private boolean isReplaced(Feed feed, Restore.LogOpener ofSite) throws IOException {
        Path data = directory.data();
        Site site;
        try (StandbyCopy own = StandbyCopy.open(data, ofSite)) {
            if (own.fencedBy() != null) {
                requireAllShards(
                        own.logs().size(),
                        Restore.namedShardCount(own.logs().get(0).catalog()));
                return true;
            }
            site = own.site();
        }
        String reason = "no standby has replaced it";
        try {
            if (site != null && Bounded.call(ASK_MS_MAX, () -> feed.hasReplaced(site.id()))) {
                if (!DataFormat.belongsToCluster(data)) {
                    return true;
                }
                reason =
                        "its Raft log may have further messages; start the cluster once without --standby, until it is fenced";
            }
        } catch (IOException e) {
            reason = feed.location() + " cannot say whether a standby has replaced it: " + e.getMessage();
        }
        if (Files.exists(data.resolve(StandbyDirectory.PROMOTED))) {
            LOG.info("This standby has been promoted, so it starts as a server");
            return false;
        }
        throw new IOException(data + " holds a site that is not fenced, and " + reason
                + " (expected with --standby: an empty directory, a standby's, or a replaced site's)");
    }

    private void adopt() throws IOException {
        directory.adoptLogs();
        if (directory.hasCopy()) {
            try (StandbyCopy own = StandbyCopy.open(directory.copy(), opener)) {
                if (own.fencedBy() == null) { // a planned switch would have fenced it
                    keepDiverged(own, true);
                }
            }
        }
        directory.enter(Phase.FOLLOWING);
    }

    /** Closes the current copy, and keeps it for {@code tern standby tail}, read-only and without open transactions. */
    void keepDiverged(StandbyCopy copy, boolean leavesHistory) throws IOException {
        String history = copy.history().name();
        try (copy) {
            copy.completeTransactions();
            CommitDecisions decisions = CommitDecisions.of(copy.logs().get(0));
            for (ShardLog opened : metadataLast(copy)) {
                DataFormat.raise(directory.copy(), opened.featureLevel());
                RestoredTransactions.end(opened, decisions);
                OfflineSettings.put(
                        opened, SiteFence.KEY, opened.table().getOrDefault(SiteFence.KEY, UNKNOWN_SUCCESSOR));
            }
        }
        LOG.warn(
                "The other site does not continue this log, which is kept in {}{}",
                directory.keepDiverged(history, leavesHistory),
                leavesHistory ? ". 'tern standby tail' lists the messages that only it has" : "");
    }

    /**
     * Closes the copy, and turns it into the site that the directory's claim names.
     *
     * @param pendingFence what the promoted server must still deliver; null for nothing
     */
    void promote(StandbyCopy copy, boolean isPlanned, @Nullable Fence pendingFence) throws IOException {
        try (copy) {
            copy.completeTransactions();
            if (pendingFence != null) {
                AtomicFile.replace(directory.data().resolve(StandbyDirectory.PENDING_FENCE), pendingFence.text());
            }
            directory.enter(isPlanned ? Phase.SWITCHING : Phase.FAILING_OVER);
            finishPromotion(copy);
        }
    }

    private void finishPromotion(StandbyCopy copy) throws IOException {
        Fence claim = directory.claim();
        boolean isPlanned = directory.phase() == Phase.SWITCHING;
        try (copy) {
            List<ShardLog> logs = copy.logs();
            Site before = Objects.requireNonNullElse(copy.site(), new Site("", "", "", List.of(), null));
            List<Long> timesMs = logs.stream().map(SiteChange::branchTimeMs).toList();
            Site site = isPlanned
                    ? new Site(
                            claim.successor(),
                            claim.site(),
                            before.abandonedHistory(),
                            before.branchTimesMs(),
                            before.earlierBranches())
                    : new Site(claim.successor(), claim.site(), claim.history(), timesMs, newest(before.branches()));
            CommitDecisions decisions = CommitDecisions.of(logs.get(0));
            for (ShardLog opened : metadataLast(copy)) {
                DataFormat.raise(directory.data(), opened.featureLevel());
                var _ = opened.log().checkpointNow(opened.log().lastTimeMs());
                var restored = new RestoredSettings(opened);
                if (!isPlanned && opened.log().endPosition() > 0) {
                    RestoredTransactions.end(opened, decisions);
                    restored.beginHistory(new BackupHistory(logs.get(0).log().logId(), directory.claimedRestoreId()));
                    PartitionEpochs.markTruncated(opened, false);
                }
                restored.leaveSite();
            }
            OfflineSettings.put(logs.get(0), SiteState.KEY, site);
        }
        directory.enter(Phase.MOVING);
        directory.release();
    }

    private static List<Branch> newest(List<Branch> branches) {
        return List.copyOf(branches.subList(Math.max(0, branches.size() - EARLIER_BRANCHES_MAX), branches.size()));
    }

    /** The promotion aborts the open transactions, but the first site may have committed them. */
    private static long branchTimeMs(ShardLog opened) {
        return opened.openTransactions().stream()
                .mapToLong(open -> open.transaction().startMs() - CLOCK_SKEW_MS_MAX)
                .reduce(opened.log().lastTimeMs(), Math::min);
    }

    /** Ending the metadata shard's transactions erases the decisions that the others need if the step is repeated. */
    private static List<ShardLog> metadataLast(StandbyCopy copy) {
        List<ShardLog> logs = new ArrayList<>(copy.logs());
        Collections.reverse(logs);
        return logs;
    }
}
