package io.ternmq.node.pubsub;

import io.ternmq.shard.catalog.TopicConfig;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A change to a shard that is the home of MQTT topic names. */
sealed interface HomeChange {
    /**
     * Stores a message.
     *
     * @param topicId the topic's id in the metadata shard; unused in that shard
     * @param config creates the topic; null unless the shard may not have copied it yet
     * @param deletedAt the position in the metadata shard's log at which a topic of this name was last deleted, or -1
     */
    record AppendMessage(
            Publication publication, int topicId, @Nullable TopicConfig config, long deletedAt) implements HomeChange {}

    /** Removes the receipts of publications. */
    record RemoveReceipts(List<String> keys) implements HomeChange {}

    /** Removes retained messages, by name, except those that have been replaced since. */
    record RemoveRetained(Map<String, RetainedRef> expected) implements HomeChange {}

    /**
     * The result of a change.
     *
     * @param isFenced whether nothing was changed because the shard must be opened again
     * @param position the position of the stored message; -1 if there is none
     * @param retained the message's retained copy, if it has one
     */
    record HomeResult(
            boolean isFenced, long position, @Nullable RetainedRef retained) {
        static final HomeResult DONE = new HomeResult(false, -1, null);
        static final HomeResult FENCED = new HomeResult(true, -1, null);
    }
}
