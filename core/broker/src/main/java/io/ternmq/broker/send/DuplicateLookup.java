package io.ternmq.broker.send;

import io.ternmq.broker.request.Client;
import io.ternmq.protocol.request.Callback;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.OtherShardOriginal;
import io.ternmq.shard.record.MessageId;
import java.util.List;
import java.util.Map;

/** Finds the messages that the other shards of a topic have stored within its deduplication window. Thread-safe. */
public interface DuplicateLookup {

    /** For a producer whose ids cannot be in another shard. */
    DuplicateLookup NONE = new DuplicateLookup() {
        @Override
        public boolean isNeeded(Client client, Topic topic) {
            return false;
        }

        @Override
        public void find(
                Client client,
                String topic,
                List<MessageId> ids,
                long heldBytes,
                Callback<Map<MessageId, OtherShardOriginal>> callback) {
            callback.onSuccess(Map.of());
        }
    };

    /** Returns whether a write to the topic must call {@link #find} first. One without ids must too, to keep its turn. */
    boolean isNeeded(Client client, Topic topic);

    /**
     * Looks up the ids. Call on the client's event loop. The callbacks of one loop and topic run on that loop, in the
     * order of the calls. A callback must submit its write before it returns: until then, no other shard stores the ids.
     *
     * @param heldBytes the memory that the caller holds until the callback runs
     */
    void find(
            Client client,
            String topic,
            List<MessageId> ids,
            long heldBytes,
            Callback<Map<MessageId, OtherShardOriginal>> callback);
}
