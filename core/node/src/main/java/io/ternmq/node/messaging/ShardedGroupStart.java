package io.ternmq.node.messaging;

import io.ternmq.node.Caller;
import io.ternmq.node.ShardRouter;
import io.ternmq.protocol.attribute.ShareGroupAttributes;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.shard.catalog.GroupConfig;

/**
 * Sets the start position of a share group in all shards of a topic, and in its first shard last. A group with an offset
 * there is therefore not new, and reads the partitions that are added later from their beginning. Confined to the
 * caller's event loop.
 *
 * @param callback gets the group's lease duration in milliseconds
 */
record ShardedGroupStart(
        ShardRouter router, Caller caller, String group, TopicPartitions topic, Callback<Integer> callback) {
    /** @param shard the one that the group is about to receive from */
    void start(int shard) {
        int shardCount = Math.min(topic.map().shardCount(), router.count());
        GroupConfig config = router.shard(shard).catalog().group(group);
        if (shardCount == 1
                || topic.isInternal()
                || (config != null && !ShareGroupAttributes.startsAtEnd(config.attributes()))) {
            startIn(shard, callback);
        } else {
            ifNewIn(shard, () -> ifNewIn(topic.map().shardAt(0), () -> startDownFrom(shardCount - 1)));
        }
    }

    private void ifNewIn(int shard, Runnable next) {
        var request = new OffsetRequest.FetchGroupOffset(group, topic.name(), 0);
        var _ = router.shard(shard).call(caller, request, callback.<Long>after(offset -> {
            if (offset == Messaging.NONE) {
                next.run();
            } else {
                startIn(shard, callback);
            }
        }));
    }

    private void startDownFrom(int index) {
        int shard = topic.map().shardAt(index);
        if (index == 0) {
            startIn(shard, callback);
            return;
        }
        startIn(shard, Callback.of(leaseMs -> startDownFrom(index - 1), failure -> {
            if (failure.errorCode() == ErrorCode.UNKNOWN_TOPIC) {
                startDownFrom(index - 1); // a shard that has yet to learn of the topic has nothing to skip
            } else {
                callback.onRejected(failure);
            }
        }));
    }

    private void startIn(int shard, Callback<Integer> next) {
        var _ = router.shard(shard).call(caller, new StartShareGroup(group, topic.name()), next);
    }
}
