package io.ternmq.node.messaging;

import io.ternmq.admin.WireName;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.UniqueKeys;
import io.ternmq.protocol.send.SendOptions;
import io.ternmq.protocol.send.SendTarget;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Messages to be stored atomically in one partition. The first message determines the partition.
 *
 * @param broker the shard's broker name; null for any
 * @param queueId a partition of the named shard, or of the metadata shard if no shard is named; or
 *     {@link #ANY_QUEUE}
 * @param messages at least one, unless the send cancels a job
 */
public record Send(
        Profile profile,
        String topic,
        @Nullable String broker,
        @WireName("partition") int queueId,
        List<Outgoing> messages,
        SendOptions options) {
    public static final int ANY_QUEUE = SendTarget.ANY_QUEUE;

    public Send(Profile profile, String topic, @Nullable String broker, int queueId, List<Outgoing> messages) {
        this(profile, topic, broker, queueId, messages, SendOptions.NONE);
    }

    public Send with(SendOptions newOptions) {
        return new Send(profile, topic, broker, queueId, messages, newOptions);
    }

    public static Send of(Profile profile, String topic, List<Outgoing> messages) {
        return new Send(profile, topic, null, ANY_QUEUE, messages);
    }

    @Nullable
    String property(String name) {
        return messages.isEmpty() ? null : messages.get(0).properties().get(name);
    }

    /** Returns a copy in which every message has an id, by which a shard recognizes a retry. */
    Send withIds(long nowMs) {
        if (messages.stream().allMatch(message -> message.properties().containsKey(PropertyNames.UNIQUE_KEY))) {
            return this;
        }
        String prefix = UniqueKeys.newPrefix(nowMs);
        List<Outgoing> named = IntStream.range(0, messages.size())
                .mapToObj(i -> messages.get(i).withIdIfAbsent(UniqueKeys.of(prefix, i)))
                .toList();
        return new Send(profile, topic, broker, queueId, named, options);
    }
}
