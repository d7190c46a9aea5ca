package io.ternmq.server.wiring;

import io.ternmq.admin.problem.RetentionRules;
import io.ternmq.broker.request.CommittedReplies;
import io.ternmq.log.DataFormat;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.upgrade.FeatureLevel;
import io.ternmq.shard.ShardListener;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs shard events for operators, and passes completed responses to the network layer after each batch. */
public final class ShardEvents implements ShardListener {

    private static final Logger LOG = LoggerFactory.getLogger(ShardEvents.class);

    private static final long MIB = 1024 * 1024;

    private final Path dataDirectory;
    private final CommittedReplies replies;
    private final Predicate<Throwable> isExpectedEnd;
    private final ClusterListener clusterListener;

    /**
     * Receives the shard events that the cluster has to react to: leader changes, corruption and a full disk.
     * Implementations must not block.
     */
    public interface ClusterListener {
        /** The no-op listener of a standalone server. */
        ClusterListener NONE = new ClusterListener() {
            @Override
            public void onLeaderChange() {}

            @Override
            public void onCorruption(long position, long bytes) {}

            @Override
            public void onDiskFull(boolean isFull) {}
        };

        /**
         * Another node is becoming leader. Called before responses are sent for the requests that the leader change
         * aborted.
         */
        void onLeaderChange();

        void onCorruption(long position, long bytes);

        /** The disk became full and sends are rejected, or space is available again. */
        void onDiskFull(boolean isFull);
    }

    public ShardEvents(Path dataDirectory, CommittedReplies replies) {
        this(dataDirectory, replies, cause -> false, ClusterListener.NONE);
    }

    /**
     * Creates the listener of a cluster node.
     *
     * @param isExpectedEnd tests whether the shard stopped because of a leader change
     */
    public ShardEvents(
            Path dataDirectory,
            CommittedReplies replies,
            Predicate<Throwable> isExpectedEnd,
            ClusterListener clusterListener) {
        this.dataDirectory = dataDirectory;
        this.replies = replies;
        this.isExpectedEnd = isExpectedEnd;
        this.clusterListener = clusterListener;
    }

    @Override
    public void batchCompleted() {
        replies.flush();
    }

    @Override
    public void featureLevelRaised(FeatureLevel level) {
        try {
            DataFormat.raise(dataDirectory, level);
        } catch (IOException e) { // an older version still rejects the log itself
            LOG.warn("Failed to store the format of {}, retrying at the next start: {}", dataDirectory, e.toString());
        }
    }

    @Override
    public void migrating(String notice) {
        LOG.warn("{}: {}", dataDirectory, notice);
    }

    @Override
    public void shardStopped(Throwable cause) {
        if (isExpectedEnd.test(cause)) {
            clusterListener.onLeaderChange();
            LOG.info("Stopped serving clients: {}", cause.getMessage());
        } else {
            LOG.error("The shard stopped and is now read-only. Restart the server to recover.", cause);
        }
    }

    @Override
    public void onFailure(Throwable cause) {
        LOG.error("The log failed and accepts no more writes.", cause);
    }

    @Override
    public void onIndexRebuild(String reason) {
        LOG.warn("Rebuilding the indexes from the whole log, because {}", reason);
    }

    @Override
    public void onRecoveryProgress(long readBytes, long totalBytes) {
        LOG.info("Opening the log: {} of {} MiB read", readBytes / MIB, totalBytes / MIB);
    }

    @Override
    public void onCorruption(long position, long bytes, String reason) {
        LOG.error("Corrupt log data at position {}, {} bytes: {}", position, bytes, reason);
        clusterListener.onCorruption(position, bytes);
    }

    @Override
    public void onTornTailTruncated(long position, long bytes) {
        LOG.warn("Truncated {} unacknowledged bytes at position {} after an unclean shutdown", bytes, position);
    }

    @Override
    public void delayedMessageDropped(String topic, int queueId) {
        LOG.warn("Dropped a delayed message: queue {} of topic {} no longer exists", queueId, topic);
    }

    @Override
    public void delayedMessageUndelivered(String topic, boolean isKept) {
        LOG.error(
                "A delayed message for the topic {} could not be delivered. {}",
                topic,
                isKept
                        ? "It is kept in the topic " + Names.UNDELIVERED_TOPIC
                        : "It could not be copied either, and stays in the log until retention deletes it");
    }

    @Override
    public void halfMessageLost(long position, String producerGroup) {
        LOG.error(
                "Lost a pending transactional message of the producer group '{}': it was unreadable at "
                        + "position {} when retention reached it",
                producerGroup,
                position);
    }

    @Override
    public void timeAhead(long aheadMs) {
        if (aheadMs == 0) {
            LOG.info("The system clock has caught up with the newest timestamp in the log");
        } else {
            LOG.warn(
                    "The system clock is {} behind the newest timestamp in the log. The server's time never "
                            + "goes back, so it runs one eighth slower until the clock catches up, and delays last longer"
                            + " meanwhile. If the clock is wrong, correct it. If the log's timestamps are far in the "
                            + "future, move the data to a new directory with 'tern copy' (docs/operate/backup.md, 'Reset the clock').",
                    Duration.ofMillis(aheadMs));
        }
    }

    @Override
    public void clockJumped(long jumpMs) {
        LOG.warn(
                "The clock jumped {} ahead since the server last read it: it was set forward, or the "
                        + "server was down that long. The jump does not count towards retention, "
                        + "so no message expires early. If the clock is wrong, correct it.",
                Duration.ofMillis(jumpMs));
    }

    @Override
    public void commandFailed(Throwable cause) {
        LOG.error(
                "A request failed unexpectedly and was rejected; nothing was changed, and the server "
                        + "keeps running. Please report this.",
                cause);
    }

    @Override
    public void messagesExpired(List<RetentionRules.Loss> losses) {
        LOG.warn("Messages were lost: {}", RetentionRules.logLine(losses));
    }

    @Override
    public void retentionBlocked(long position) {
        LOG.error(
                "The retained message at position {} cannot be read, so no segment is deleted. Repair the disk or "
                        + "purge the topic; unreadable messages are dropped when the disk is full",
                position);
    }

    @Override
    public void onCheckpointCompleted(long position, long bytes) {
        LOG.debug("Wrote a checkpoint of {} bytes at position {}", bytes, position);
    }

    @Override
    public void onCheckpointFailed(Throwable cause) {
        LOG.warn("Failed to write a checkpoint, retrying later: {}", cause.toString());
    }

    @Override
    public void onSegmentDeleted(String name) {
        LOG.info("Retention deleted segment {}", name);
    }

    @Override
    public void onSegmentDeletionFailed(String name, Throwable cause) {
        LOG.warn("Failed to delete or truncate segment {}, retrying later: {}", name, cause.toString());
    }

    @Override
    public void onDiskFull(boolean full) {
        clusterListener.onDiskFull(full);
        if (full) {
            LOG.error("The disk is full except for its reserve: sends are rejected until space is freed");
        } else {
            LOG.info("Disk space is available again: sends are accepted");
        }
    }
}
