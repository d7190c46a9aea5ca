package io.ternmq.shard.transaction;

import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.record.MessageId;

/** Decides whether a commit stores a message whose topic has a deduplication window. Runs on the shard thread. */
public interface CommitGuard {

    CommitGuard NONE = (topic, id) -> Action.STORE;

    enum Action {
        /** Stores the message, unless this shard has its id. */
        STORE,
        /** Commits the transaction without storing the message, because another shard has its id. */
        SKIP,
        /** Leaves the transaction pending. The command still succeeds. */
        DEFER
    }

    Action beforeCommit(Topic topic, MessageId id);

    /** Called if the message enters the forward queue for another shard, at this offset. */
    default void onForwarding(int destination, long offset) {}
}
