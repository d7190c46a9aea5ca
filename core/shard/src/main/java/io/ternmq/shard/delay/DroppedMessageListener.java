package io.ternmq.shard.delay;

/** Notified when a delayed message is dropped because its topic or queue no longer exists. */
@FunctionalInterface
public interface DroppedMessageListener {
    /** Called on the shard thread; must return quickly. */
    void dropped(String topic, int queueId);
}
