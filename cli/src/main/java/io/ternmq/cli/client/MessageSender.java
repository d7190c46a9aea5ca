package io.ternmq.cli.client;

import io.ternmq.Message;
import io.ternmq.Partition;
import io.ternmq.QueueSelectors;
import io.ternmq.SendReceipt;
import io.ternmq.client.message.Bodies;
import io.ternmq.client.send.RawSendResult;
import io.ternmq.client.send.SendClient;
import io.ternmq.client.send.SendContext;
import io.ternmq.client.send.WireMessage;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.runtime.message.MessageIds;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** Sends messages to the queues of one topic, round-robin. Thread-safe. */
public final class MessageSender {

    private static final String GROUP = "TERN_CLI";
    /** A compression threshold that no body reaches, because the command line sends bodies unchanged. */
    private static final int NEVER_COMPRESSED = Integer.MAX_VALUE;

    private final CliConnection connection;
    private final SendClient sendClient;
    private volatile List<Partition> queues;
    private final MessageIds ids;
    private final AtomicInteger turn = new AtomicInteger();

    /** @throws io.ternmq.TernMQException if the topic does not exist and cannot be auto-created, or is not writable */
    public MessageSender(CliConnection connection, String topic) {
        this.connection = connection;
        this.sendClient = new SendClient(
                new SendContext(GROUP, connection.options().timeoutMs(), connection.routes()),
                new Bodies(NEVER_COMPRESSED),
                connection.options().clock());
        this.queues = connection.await(connection.routes().writable(topic));
        this.ids = new MessageIds(
                () -> Instant.ofEpochMilli(connection.options().clock().time()));
    }

    /** Assigns a queue and an id to a message, which stay the same on retries. */
    public WireMessage prepare(CliMessage message) {
        String own = message.properties().get(PropertyNames.UNIQUE_KEY);
        return prepare(message, own == null ? ids.next() : own, queues);
    }

    /** Prepares a message again after it was rejected for its route. Later messages use the new route too. */
    CompletableFuture<WireMessage> reroute(CliMessage message, String id) {
        return connection.routes().writable(queues.get(0).topic()).thenApply(route -> {
            queues = route;
            return prepare(message, id, route);
        });
    }

    private WireMessage prepare(CliMessage message, String id, List<Partition> route) {
        Map<String, String> properties = new LinkedHashMap<>(message.properties());
        properties.put(PropertyNames.UNIQUE_KEY, id);
        Optional<Partition> ofKey = queueOfKey(properties, route);
        return new WireMessage(
                ofKey.orElseGet(() -> route.get(Math.floorMod(turn.getAndIncrement(), route.size()))),
                id,
                MessageProperties.format(properties),
                message.body(),
                0,
                0,
                connection.options().clock().time(),
                ofKey.isPresent() ? route.size() : 0);
    }

    public CompletableFuture<RawSendResult> send(WireMessage message) {
        return sendClient
                .send(message)
                .thenApply(sent -> new RawSendResult(
                        sent.receipt(),
                        sent.offsetId(),
                        connection.number(sent.receipt().partition())));
    }

    /**
     * Sends a message again after a failed attempt, unless a lookup shows that the failed attempt did store it. The
     * route is refreshed first, because the queue may have moved to another server since that attempt.
     */
    public CompletableFuture<RawSendResult> sendUnlessStored(WireMessage message) {
        Partition queue = message.partition();
        connection.routes().invalidate(queue.topic());
        return connection
                .routes()
                .writable(queue.topic())
                .thenCompose(queues -> new MessageSearch(connection).byUniqueKey(queue, message.id()))
                .thenCompose(found -> found.isPresent()
                        ? CompletableFuture.completedFuture(stored(found.get(), queue))
                        : send(message));
    }

    private static RawSendResult stored(MessageDetails message, Partition queue) {
        Partition where = new Partition(queue.topic(), queue.broker(), message.queueId());
        return new RawSendResult(
                new SendReceipt(message.id(), where, message.queueOffset(), Optional.empty()),
                message.offsetId(),
                message.partition());
    }

    /** Chooses the queue as the Java API would, so that messages with the same key stay in order. */
    private static Optional<Partition> queueOfKey(Map<String, String> properties, List<Partition> route) {
        StoredMessage.SenderHeaders headers = StoredMessage.SenderHeaders.of(properties);
        Optional<String> key = headers.orderingGroup()
                .or(() -> headers.keys().stream().findFirst())
                .or(() -> Optional.ofNullable(properties.get(PropertyNames.BINARY_KEY)));
        return key.filter(text -> !text.isEmpty())
                .map(text -> QueueSelectors.byKey()
                        .select(Message.to(route.get(0).topic()).orderingGroup(text), route));
    }
}
