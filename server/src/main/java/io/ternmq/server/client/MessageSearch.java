package io.ternmq.server.client;

import io.ternmq.Partition;
import io.ternmq.client.wire.Connection;
import io.ternmq.client.wire.Failures;
import io.ternmq.protocol.message.OffsetMessageId;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Looks messages up by key or id. Thread-safe. */
public final class MessageSearch {

    private final Servers servers;

    public MessageSearch(Servers servers) {
        this.servers = servers;
    }

    /**
     * Returns the messages with a key, newest first.
     *
     * @param countMax the maximum per broker
     */
    public List<ReceivedMessage> byKey(String topic, String key, int countMax) {
        return query(topic, key, countMax, false).stream()
                .filter(message -> List.of(message.keys().split(" ", -1)).contains(key))
                .toList();
    }

    /** Finds a message by its producer-assigned id or its offset id. */
    public Optional<ReceivedMessage> byId(String topic, String id) {
        Optional<ReceivedMessage> found = query(topic, id, 1, true).stream()
                .filter(message -> message.id().equals(id))
                .findFirst();
        return found.isPresent() ? found : byOffsetId(topic, id);
    }

    /** Finds a message on one broker by its producer-assigned id. */
    CompletableFuture<Optional<ReceivedMessage>> byUniqueKey(Partition queue, String id) {
        Connection broker = servers.routes().connection(queue.broker());
        return ask(broker, queue.topic(), id, 1, true)
                .thenApply(found -> found.stream()
                        .filter(message -> message.id().equals(id))
                        .findFirst());
    }

    private List<ReceivedMessage> query(String topic, String key, int countMax, boolean unique) {
        List<ReceivedMessage> messages = new ArrayList<>();
        for (Connection broker : servers.brokersOf(topic)) {
            messages.addAll(servers.await(ask(broker, topic, key, countMax, unique)));
        }
        return messages;
    }

    private CompletableFuture<List<ReceivedMessage>> ask(
            Connection broker, String topic, String key, int countMax, boolean unique) {
        String what = "search topic " + topic;
        return servers.call(RequestCode.QUERY_MESSAGE, what)
                .field("topic", topic)
                .field("key", key)
                .field("maxNum", countMax)
                .field("beginTimestamp", 0)
                .field("endTimestamp", Long.MAX_VALUE)
                .field("_UNIQUE_KEY_QUERY", unique)
                .to(broker, answer -> switch (answer.code()) {
                    case ResponseCode.SUCCESS -> ReceivedMessage.read(topic, answer.body());
                    case ResponseCode.QUERY_NOT_FOUND -> List.of();
                    default -> throw Failures.refused(what, answer);
                });
    }

    /** Finds a message by the log position in its offset id. */
    Optional<ReceivedMessage> byOffsetId(String topic, String id) {
        OffsetMessageId offsetId;
        try {
            offsetId = OffsetMessageId.decode(id);
        } catch (IllegalArgumentException otherForm) {
            return Optional.empty();
        }
        for (Connection broker : servers.brokersOf(topic)) {
            CompletableFuture<List<ReceivedMessage>> found = servers.call(
                            RequestCode.VIEW_MESSAGE_BY_ID, "find message " + id)
                    .field("topic", topic)
                    .field("offset", offsetId.position())
                    .to(
                            broker,
                            answer -> answer.code() == ResponseCode.SUCCESS
                                    ? ReceivedMessage.read(topic, answer.body())
                                    : List.of());
            Optional<ReceivedMessage> message = servers.await(found).stream()
                    .filter(one -> one.offsetId().equalsIgnoreCase(id))
                    .findFirst();
            if (message.isPresent()) {
                return message;
            }
        }
        return Optional.empty();
    }
}
