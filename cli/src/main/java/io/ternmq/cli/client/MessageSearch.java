package io.ternmq.cli.client;

import io.ternmq.Partition;
import io.ternmq.admin.MessageKeys;
import io.ternmq.client.wire.WireErrors;
import io.ternmq.protocol.message.KeyLookup;
import io.ternmq.protocol.message.OffsetMessageId;
import io.ternmq.protocol.message.WideRecords;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Looks messages up by key or id. Thread-safe. */
public final class MessageSearch {

    private final CliConnection connection;

    public MessageSearch(CliConnection connection) {
        this.connection = connection;
    }

    /**
     * Returns the messages with a key, newest first.
     *
     * @param countMax the maximum per broker
     */
    public List<MessageDetails> byKey(String topic, String key, int countMax) {
        return query(topic, MessageKeys.escape(key), countMax, false).stream()
                .filter(message -> KeyLookup.matches(message.properties(), key))
                .toList();
    }

    public Optional<MessageDetails> byId(String topic, String id) {
        Optional<MessageDetails> found = query(topic, id, 1, true).stream()
                .filter(message -> message.id().equals(id))
                .findFirst();
        return found.isPresent() ? found : byOffsetId(topic, id);
    }

    CompletableFuture<Optional<MessageDetails>> byUniqueKey(Partition queue, String id) {
        return queryBroker(queue.broker(), queue.topic(), id, 1, true)
                .thenApply(found -> found.stream()
                        .filter(message -> message.id().equals(id))
                        .findFirst());
    }

    private List<MessageDetails> query(String topic, String key, int countMax, boolean unique) {
        List<MessageDetails> messages = new ArrayList<>();
        for (String broker : connection.brokersOf(topic)) {
            messages.addAll(connection.await(queryBroker(broker, topic, key, countMax, unique)));
        }
        return messages;
    }

    private CompletableFuture<List<MessageDetails>> queryBroker(
            String broker, String topic, String key, int countMax, boolean unique) {
        String what = "search topic " + topic;
        return connection
                .call(RequestCode.QUERY_MESSAGE, what)
                .field(WideRecords.FIELD, "true")
                .field("topic", topic)
                .field("key", key)
                .field("bname", broker)
                .field("maxNum", countMax)
                .field("beginTimestamp", 0)
                .field("endTimestamp", Long.MAX_VALUE)
                .field("_UNIQUE_KEY_QUERY", unique)
                .to(connection.routes().connection(broker), response -> switch (response.code()) {
                    case ResponseCode.SUCCESS ->
                        MessageDetails.read(
                                topic, response.body(), connection.routes().numbers(broker));
                    case ResponseCode.QUERY_NOT_FOUND -> List.of();
                    default -> throw WireErrors.rejected(what, response);
                });
    }

    private Optional<MessageDetails> byOffsetId(String topic, String id) {
        OffsetMessageId offsetId;
        try {
            offsetId = OffsetMessageId.decode(id);
        } catch (IllegalArgumentException otherForm) {
            return Optional.empty();
        }
        for (String broker : connection.brokersOf(topic)) {
            CompletableFuture<List<MessageDetails>> found = connection
                    .call(RequestCode.VIEW_MESSAGE_BY_ID, "find message " + id)
                    .field(WideRecords.FIELD, "true")
                    .field("topic", topic)
                    .field("offset", offsetId.position())
                    .to(
                            connection.routes().connection(broker),
                            response -> response.code() == ResponseCode.SUCCESS
                                    ? MessageDetails.read(
                                            topic,
                                            response.body(),
                                            connection.routes().numbers(broker))
                                    : List.of());
            Optional<MessageDetails> message = connection.await(found).stream()
                    .filter(one -> one.offsetId().equalsIgnoreCase(id))
                    .findFirst();
            if (message.isPresent()) {
                return message;
            }
        }
        return Optional.empty();
    }
}
