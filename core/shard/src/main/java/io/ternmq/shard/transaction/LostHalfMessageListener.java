package io.ternmq.shard.transaction;

/** Notified when a pending half message is lost because it is no longer readable. */
@FunctionalInterface
public interface LostHalfMessageListener {
    /** Called on the shard thread; must return quickly. */
    void lost(long position, String producerGroup);
}
