package io.ternmq.client.reply;

import io.netty.buffer.ByteBufUtil;
import io.ternmq.ClosedException;
import io.ternmq.InvalidRequestException;
import io.ternmq.OutcomeUnknownException;
import io.ternmq.Partition;
import io.ternmq.RequestFailedException;
import io.ternmq.UnavailableException;
import io.ternmq.client.member.ClientRegistration;
import io.ternmq.client.message.Bodies;
import io.ternmq.client.message.Origin;
import io.ternmq.client.message.PropertiesText;
import io.ternmq.client.route.RouteCache;
import io.ternmq.client.send.SendClient;
import io.ternmq.client.wire.Call;
import io.ternmq.client.wire.Connections;
import io.ternmq.client.wire.PushResponse;
import io.ternmq.client.wire.ServerConnection;
import io.ternmq.client.wire.WireErrors;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.engine.RequestState;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.ReservedProperties;
import io.ternmq.protocol.remoting.BadFieldException;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Sends requests and replies. Thread-safe. */
public final class Replies {

    private static final String REPLY_TOPIC_SUFFIX = "_REPLY_TOPIC";
    private static final String REPLY = "reply";

    /**
     * The prefix of a correlation id that tells the replier that the requester understands the {@link #FAILED}
     * property.
     */
    private static final String ACCEPTS_FAILURES = "tern-";

    /** The property that marks a response whose body is a failure reason. */
    private static final String FAILED = "TERN_REQUEST_FAILED";

    private final Map<String, CompletableFuture<StoredMessage>> pending = new ConcurrentHashMap<>();
    private final SendClient sendClient;
    private final ClientRegistration registration;
    private final Connections connections;
    private final RouteCache routeCache;
    private final EpochClock clock;
    private final EpochClock serverClock;
    private final String producerGroup;
    private final long timeoutMs;

    /**
     * The dependencies.
     *
     * @param registration registers this client with brokers, so that they can route replies to it
     * @param timeoutMs the timeout of a request to a broker
     */
    public record Parts(
            SendClient sender,
            ClientRegistration registration,
            Connections connections,
            RouteCache routes,
            EpochClock clock,
            EpochClock serverClock,
            String producerGroup,
            long timeoutMs) {}

    public Replies(Parts parts) {
        this.sendClient = parts.sender();
        this.registration = parts.registration();
        this.connections = parts.connections();
        this.routeCache = parts.routes();
        this.clock = parts.clock();
        this.serverClock = parts.serverClock();
        this.producerGroup = parts.producerGroup();
        this.timeoutMs = parts.timeoutMs();
        connections.on(RequestCode.PUSH_REPLY_MESSAGE_TO_CLIENT, this::onReply);
    }

    public CompletableFuture<StoredMessage> request(Partition partition, OutgoingMessage message, Duration timeout) {
        String correlationId = ACCEPTS_FAILURES + UUID.randomUUID();
        CompletableFuture<StoredMessage> future = new CompletableFuture<>();
        pending.put(correlationId, future);
        Runnable cancelTimeout = connections.schedule(
                timeout,
                () -> future.completeExceptionally(new OutcomeUnknownException(
                        "request to " + partition + ": no response within " + timeout.toMillis() + " ms")));
        whenDone(future, () -> {
            pending.remove(correlationId);
            cancelTimeout.run();
        });
        Map<String, String> reserved = Map.of(
                PropertyNames.CORRELATION_ID,
                correlationId,
                PropertyNames.REPLY_TO_CLIENT,
                registration.clientId(),
                PropertyNames.TTL,
                Long.toString(timeout.toMillis()));
        CompletableFuture<?> _ = registration
                .joinProducers(producerGroup)
                .thenCompose(known -> sendClient.send(partition, message, reserved))
                .whenComplete((receipt, failure) -> {
                    if (failure != null) {
                        future.completeExceptionally(WireErrors.cause(failure));
                    }
                });
        return future;
    }

    private static void whenDone(CompletableFuture<?> future, Runnable action) {
        CompletableFuture<?> _ = future.whenComplete((reply, failure) -> action.run());
    }

    /** Replies to a request. The future completes when the caller has received the reply. */
    public CompletableFuture<Void> reply(StoredMessage request, byte[] body) {
        return send(request, body, new PropertiesText());
    }

    public CompletableFuture<Void> replyFailure(StoredMessage request, String reason) {
        return send(request, utf8(reason), new PropertiesText().put(FAILED, "true"));
    }

    public RequestState state(StoredMessage message) {
        Map<String, String> reserved = message.reserved();
        String correlationId = reserved.get(PropertyNames.CORRELATION_ID);
        if (correlationId == null || !reserved.containsKey(PropertyNames.REPLY_TO_CLIENT)) {
            return RequestState.NOT_A_REQUEST;
        }
        return RequestState.of(
                message,
                reserved.get(PropertyNames.TTL),
                correlationId.startsWith(ACCEPTS_FAILURES),
                Instant.ofEpochMilli(serverClock.time()));
    }

    private CompletableFuture<Void> send(StoredMessage request, byte[] body, PropertiesText text) {
        Origin origin = Origin.of(request);
        String client = origin.reserved().get(PropertyNames.REPLY_TO_CLIENT);
        String correlationId = origin.reserved().get(PropertyNames.CORRELATION_ID);
        String cluster = origin.reserved().get(PropertyNames.CLUSTER);
        if (client == null || correlationId == null || cluster == null) {
            return CompletableFuture.failedFuture(new InvalidRequestException(
                    "message " + request.id() + ": not a request (expected: a message sent with request())"));
        }
        byte[] properties = text.put(PropertyNames.MESSAGE_TYPE, REPLY)
                .put(PropertyNames.CORRELATION_ID, correlationId)
                .put(PropertyNames.REPLY_TO_CLIENT, client)
                .put(PropertyNames.TTL, origin.reserved().getOrDefault(PropertyNames.TTL, Long.toString(timeoutMs)))
                .put(PropertyNames.UNIQUE_KEY, UUID.randomUUID().toString())
                .toBytes();
        ServerConnection broker;
        try {
            broker = routeCache.connection(origin.broker());
        } catch (UnavailableException unknown) {
            return CompletableFuture.failedFuture(unknown);
        }
        return new Call(RequestCode.SEND_REPLY_MESSAGE_V2, "reply to the request " + request.id(), timeoutMs)
                .notIdempotent()
                .field("a", producerGroup)
                .field("b", cluster + REPLY_TOPIC_SUFFIX)
                .field("c", RouteCache.TEMPLATE_TOPIC)
                .field("d", RouteCache.NEW_TOPIC_PARTITIONS)
                .field("e", 0)
                .field("f", 0)
                .field("g", clock.time())
                .field("h", 0)
                .field("i", new String(properties, StandardCharsets.UTF_8))
                .field("j", 0)
                .field("k", false)
                .field("n", origin.broker())
                .body(body)
                .expect(broker);
    }

    private PushResponse onReply(ServerConnection from, RemotingFrame reply) {
        byte[] text = utf8(reply.get("properties"));
        Map<String, String> properties = MessageProperties.parse(new UnsafeBuffer(text), 0, text.length);
        String correlationId = properties.get(PropertyNames.CORRELATION_ID);
        CompletableFuture<StoredMessage> future = correlationId == null ? null : pending.get(correlationId);
        if (future == null) {
            return PushResponse.OK;
        }
        try {
            StoredMessage response = message(reply, properties);
            if (properties.containsKey(FAILED)) {
                future.completeExceptionally(
                        new RequestFailedException(new String(response.body(), StandardCharsets.UTF_8)));
            } else {
                future.complete(response);
            }
            return PushResponse.OK;
        } catch (BadFieldException unreadable) {
            future.completeExceptionally(new OutcomeUnknownException("malformed reply to a request", unreadable));
            return PushResponse.rejected(ResponseCode.SYSTEM_ERROR, "malformed reply: " + unreadable.getMessage());
        }
    }

    private static StoredMessage message(RemotingFrame reply, Map<String, String> properties) {
        Map<String, String> visible = new LinkedHashMap<>();
        Map<String, String> reserved = new HashMap<>();
        properties.forEach((name, value) -> (ReservedProperties.contains(name) ? reserved : visible).put(name, value));
        String topic = reply.getRequired("topic");
        int queueId = Math.max(0, reply.getInt("queueId", 0));
        byte[] body = Bodies.decompress(ByteBufUtil.getBytes(reply.body()), reply.getInt("sysFlag", 0));
        return new StoredMessage(
                new Partition(topic, "", queueId),
                0,
                reserved.getOrDefault(PropertyNames.UNIQUE_KEY, ""),
                body,
                StoredMessage.SenderHeaders.of(reserved),
                visible,
                1,
                Instant.ofEpochMilli(reply.getLong("bornTimestamp", 0)),
                Instant.ofEpochMilli(reply.getLong("storeTimestamp", 0)),
                new Origin("", topic, queueId, null, 0, reserved, false, 0));
    }

    private static byte[] utf8(@Nullable String text) {
        return text == null ? new byte[0] : text.getBytes(StandardCharsets.UTF_8);
    }

    public void close() {
        pending.values().forEach(future -> future.completeExceptionally(new ClosedException("the queue is closed")));
    }
}
