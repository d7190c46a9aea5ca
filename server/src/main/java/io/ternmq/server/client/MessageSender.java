package io.ternmq.server.client;

import io.ternmq.Partition;
import io.ternmq.SendReceipt;
import io.ternmq.client.message.Bodies;
import io.ternmq.client.send.Draft;
import io.ternmq.client.send.SendTerms;
import io.ternmq.client.send.Sender;
import io.ternmq.client.send.Stored;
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
    /** The command line sends bodies unchanged. */
    private static final int NEVER_COMPRESSED = Integer.MAX_VALUE;

    private final Servers servers;
    private final Sender sender;
    private final List<Partition> queues;
    private final MessageIds ids;
    private final AtomicInteger turn = new AtomicInteger();

    /** @throws io.ternmq.TernMQException if the topic does not exist and cannot be auto-created, or is not writable */
    public MessageSender(Servers servers, String topic) {
        this.servers = servers;
        this.sender = new Sender(
                new SendTerms(GROUP, servers.terms().timeoutMs(), servers.routes()),
                new Bodies(NEVER_COMPRESSED),
                servers.terms().clock());
        this.queues = servers.await(servers.routes().writable(topic));
        this.ids = new MessageIds(
                () -> Instant.ofEpochMilli(servers.terms().clock().time()));
    }

    /** Sends a message and waits until it is stored. */
    public Stored send(OutgoingMessage message) {
        return servers.await(sendAsync(message));
    }

    public CompletableFuture<Stored> sendAsync(OutgoingMessage message) {
        return send(draft(message));
    }

    /** Assigns a queue and an id to a message, which stay the same on retries. */
    public Draft draft(OutgoingMessage message) {
        String own = message.properties().get(PropertyNames.UNIQUE_KEY);
        String id = own == null ? ids.next() : own;
        Map<String, String> properties = new LinkedHashMap<>(message.properties());
        properties.put(PropertyNames.UNIQUE_KEY, id);
        return new Draft(
                nextQueue(),
                id,
                MessageProperties.format(properties),
                message.body(),
                message.flag(),
                message.sysFlag(),
                servers.terms().clock().time());
    }

    public CompletableFuture<Stored> send(Draft draft) {
        return sender.send(draft);
    }

    /**
     * Retries a failed send, unless the first attempt stored the message after all. The queue may have moved to
     * another server meanwhile.
     */
    public CompletableFuture<Stored> sendUnlessStored(Draft draft) {
        Partition queue = draft.partition();
        servers.routes().forget(queue.topic());
        return servers.routes()
                .writable(queue.topic())
                .thenCompose(queues -> new MessageSearch(servers).byUniqueKey(queue, draft.id()))
                .thenCompose(found -> found.isPresent()
                        ? CompletableFuture.completedFuture(stored(found.get(), queue))
                        : send(draft));
    }

    private static Stored stored(ReceivedMessage message, Partition queue) {
        Partition where = new Partition(queue.topic(), queue.broker(), message.queueId());
        return new Stored(
                new SendReceipt(message.id(), where, message.queueOffset(), Optional.empty()), message.offsetId());
    }

    private Partition nextQueue() {
        return queues.get(Math.floorMod(turn.getAndIncrement(), queues.size()));
    }
}
