package io.ternmq.embedded;

import io.ternmq.admin.problem.RetentionRules;
import io.ternmq.broker.request.CommittedReplies;
import io.ternmq.log.DataFormat;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.upgrade.FeatureLevel;
import io.ternmq.runtime.CallbackThread;
import io.ternmq.shard.ShardListener;
import io.ternmq.spi.Address;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs shard events, and wakes the callback thread after each batch. */
final class EmbeddedEvents implements ShardListener {

    private static final Logger LOG = LoggerFactory.getLogger(EmbeddedEvents.class);

    private final Address address;
    private final @Nullable Path directory;
    private final CallbackThread callbacks;
    private final CommittedReplies replies;

    /** @param directory null for a queue in memory */
    EmbeddedEvents(Address address, @Nullable Path directory, CallbackThread callbacks, CommittedReplies replies) {
        this.replies = replies;
        this.directory = directory;
        this.address = address;
        this.callbacks = callbacks;
    }

    /** Returns whether sends are rejected for lack of space. Callable from any thread. */
    @Override
    public void batchCompleted() {
        replies.flush();
        callbacks.wake();
    }

    @Override
    public void migrating(String notice) {
        LOG.warn("'{}': {}", address, notice);
    }

    @Override
    public void featureLevelRaised(FeatureLevel level) {
        try {
            if (directory != null) {
                DataFormat.raise(directory, level);
            }
        } catch (IOException e) { // an older version still rejects the log itself
            LOG.warn("Failed to store the format of '{}', retrying when it is next opened: {}", address, e.toString());
        }
    }

    @Override
    public void shardStopped(Throwable cause) {
        LOG.error("The queue '{}' has stopped and accepts no more writes. Reopen it to recover.", address, cause);
    }

    @Override
    public void onFailure(Throwable cause) {
        LOG.error("The log of '{}' failed and accepts no more writes.", address, cause);
    }

    @Override
    public void onIndexRebuild(String reason) {
        LOG.warn("Rebuilding the indexes of '{}' from the whole log, because {}", address, reason);
    }

    @Override
    public void onRecoveryProgress(long readBytes, long totalBytes) {
        LOG.info("Opening the log of '{}': {} of {} bytes read", address, readBytes, totalBytes);
    }

    @Override
    public void onCorruption(long position, long bytes, String reason) {
        LOG.error("Corrupt data in the log of '{}' at position {}, {} bytes: {}", address, position, bytes, reason);
    }

    @Override
    public void onTornTailTruncated(long position, long bytes) {
        LOG.warn("Truncated {} bytes at position {} of '{}' after an unclean shutdown", bytes, position, address);
    }

    @Override
    public void timeAhead(long aheadMs) {
        if (aheadMs > 0) {
            LOG.warn(
                    "The system clock is {} behind the newest timestamp in '{}'; delays and timeouts take an "
                            + "eighth longer until the clock catches up",
                    Duration.ofMillis(aheadMs),
                    address);
        }
    }

    @Override
    public void clockJumped(long unseenMs) {
        LOG.info(
                "{} passed while '{}' was closed, or in a jump of the clock; retention of existing "
                        + "data is extended by the same amount",
                Duration.ofMillis(unseenMs),
                address);
    }

    @Override
    public void messagesExpired(List<RetentionRules.Loss> losses) {
        LOG.warn("Messages of '{}' were lost: {}", address, RetentionRules.logLine(losses));
    }

    @Override
    public void retentionBlocked(long position) {
        LOG.error(
                "The retained message at position {} of '{}' cannot be read, so no segment is deleted. Repair the "
                        + "disk or purge the topic; unreadable messages are dropped when the disk is full",
                position,
                address);
    }

    @Override
    public void commandFailed(Throwable cause) {
        LOG.error(
                "A request to '{}' failed unexpectedly and was rejected; nothing was changed. Please "
                        + "report this bug.",
                address,
                cause);
    }

    @Override
    public void onCheckpointFailed(Throwable cause) {
        LOG.warn("Failed to write a checkpoint of '{}', retrying later: {}", address, cause.toString());
    }

    @Override
    public void onSegmentDeletionFailed(String name, Throwable cause) {
        LOG.warn(
                "Failed to delete or truncate segment {} of '{}', retrying later: {}", name, address, cause.toString());
    }

    @Override
    public void delayedMessageDropped(String topic, int queueId) {
        LOG.warn("Dropped a delayed message: queue {} of topic {} no longer exists", queueId, topic);
    }

    @Override
    public void delayedMessageUndelivered(String topic, boolean isKept) {
        LOG.error(
                "Failed to deliver a delayed message to topic {}. {}",
                topic,
                isKept
                        ? "It is kept in the topic " + Names.UNDELIVERED_TOPIC
                        : "Copying it failed too, so it stays in the delay queue until retention deletes it");
    }

    @Override
    public void halfMessageLost(long position, String producerGroup) {
        LOG.error(
                "Lost a pending transactional message of producer group '{}': unreadable at position {}",
                producerGroup,
                position);
    }

    @Override
    public void onDiskFull(boolean full) {

        if (full) {
            LOG.error("No space left for '{}': sends are rejected until space is freed", address);
        } else {
            LOG.info("Space is available for '{}' again: sends are accepted", address);
        }
    }
}
