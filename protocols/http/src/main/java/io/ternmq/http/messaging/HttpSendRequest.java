package io.ternmq.http.messaging;

import io.ternmq.broker.send.UniqueKeys;
import io.ternmq.protocol.message.HostAddress;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The messages of one send request, stored atomically in one partition.
 *
 * @param partition the partition, or {@link io.ternmq.broker.send.ProduceRequest#ANY_QUEUE}
 * @param sender the client's address
 * @param isList whether the response is a list
 * @param messages at least one
 */
public record HttpSendRequest(
        String topic, int partition, HostAddress sender, boolean isList, List<HttpMessage> messages) {
    /** Returns the key that selects the shard; null if any shard will do. */
    public @Nullable String routingKey() {
        return messages.get(0).routingKey();
    }

    /** Returns a copy in which every message has an id, so that retries can be deduplicated. */
    public HttpSendRequest withIds(long nowMs) {
        String prefix = UniqueKeys.newPrefix(nowMs);
        return new HttpSendRequest(
                topic,
                partition,
                sender,
                isList,
                IntStream.range(0, messages.size())
                        .mapToObj(i -> messages.get(i).withIdIfAbsent(UniqueKeys.of(prefix, i)))
                        .toList());
    }
}
