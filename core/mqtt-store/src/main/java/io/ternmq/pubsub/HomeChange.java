package io.ternmq.pubsub;

import io.ternmq.shard.catalog.Partitioning;
import io.ternmq.shard.catalog.TopicConfig;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A change to a home shard. The home shard of an MQTT topic name is the shard that stores the messages published to
 * that name.
 */
sealed interface HomeChange {
    /**
     * Stores a message.
     *
     * @param topicId the topic's id in the metadata shard; unused if the message is stored in the metadata shard
     * @param config the configuration with which to create the topic if the home shard may not have replicated it yet;
     *     otherwise null
     * @param partitioning goes with the configuration, at a feature level that stores it
     * @param deletedAt the position in the metadata shard's log at which a topic of this name was last deleted, or -1
     */
    record AppendMessage(
            Publication publication,
            int topicId,
            @Nullable TopicConfig config,
            Partitioning.@Nullable EncodedPartitioning partitioning,
            long deletedAt)
            implements HomeChange {}

    /** Stores only the retained copy of a message that is in its topic already.  */
    record RetainMessage(AppendMessage message) implements HomeChange {}

    /**
     * Removes receipts. A receipt is a key-value row stored with a publication, so that a repeat of that publication
     * can be detected.
     */
    record RemoveReceipts(List<String> keys) implements HomeChange {}

    /**
     * Removes retained messages by MQTT topic name. A retained message is kept if it is no longer the expected one,
     * because a newer message has replaced it.
     */
    record RemoveRetained(Map<String, RetainedRef> expected) implements HomeChange {}

    /**
     * Removes the key-value entries of retained messages and tombstones that have been copied to on-disk pages in the
     * metadata shard. An entry that has changed since the copy is kept. Also sets {@link HomeRows#PAGED}.
     */
    record ForgetRetained(Map<String, RetainedRef> expected) implements HomeChange {}

    /**
     * The result of a change.
     *
     * @param isFenced true if the shard refused the change and stored nothing; the link to the shard must then be
     *     opened again with a new epoch
     * @param position the position of the stored message; -1 if there is none
     * @param retained the message's retained copy, if it has one
     * @param storedBytes the size of its record
     */
    record HomeResult(
            boolean isFenced, long position, @Nullable RetainedRef retained, long storedBytes) {
        static final HomeResult DONE = new HomeResult(false, -1, null, 0);
        static final HomeResult FENCED = new HomeResult(true, -1, null, 0);
    }
}
