package io.ternmq.cli.client;

import io.ternmq.Health;
import io.ternmq.Partition;
import io.ternmq.TernMQ;
import io.ternmq.client.offset.PullClient;
import io.ternmq.client.send.RawSendResult;
import io.ternmq.client.send.WireMessage;
import io.ternmq.engine.OffsetRange;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** {@link QueueAccess} for a server or cluster. */
public final class ServerQueue implements QueueAccess {

    private final CliConnection connection;
    private final Supplier<TernMQ> clients;

    /**
     * @param connection closed with this object
     * @param clients opens the Java API on the same server, once for each group member
     */
    public ServerQueue(CliConnection connection, Supplier<TernMQ> clients) {
        this.connection = connection;
        this.clients = clients;
    }

    private static final class ServerSend implements PreparedSend {
        private final MessageSender sender;
        private final CliMessage original;
        private volatile WireMessage message;

        ServerSend(MessageSender sender, CliMessage original) {
            this.sender = sender;
            this.original = original;
            this.message = sender.prepare(original);
        }

        @Override
        public @Nullable Route route() {
            return message.routeSize() == 0
                    ? null
                    : new Route(message.partition().broker(), message.routeSize());
        }

        @Override
        public CompletableFuture<RawSendResult> redirect() {
            return sender.reroute(original, message.id()).thenCompose(rerouted -> {
                message = rerouted;
                return send();
            });
        }

        @Override
        public CompletableFuture<RawSendResult> send() {
            return sender.send(message);
        }

        @Override
        public CompletableFuture<RawSendResult> sendUnlessStored() {
            return sender.sendUnlessStored(message);
        }
    }

    @Override
    public Health health() {
        return connection.await(connection.admin().health());
    }

    @Override
    public List<String> topics() {
        return connection.topics();
    }

    @Override
    public List<Partition> find(String topic) {
        return connection.readableQueues(topic);
    }

    @Override
    public Map<Partition, Integer> partitionNumbers(String topic) {
        return connection.await(connection.routes().route(topic)).numbers();
    }

    @Override
    public OffsetRange range(Partition queue) {
        return connection.await(connection.offsets().range(queue));
    }

    @Override
    public long offsetAt(Partition queue, Instant time) {
        return connection.await(connection.offsets().at(queue, time));
    }

    @Override
    public PullClient.Found<MessageDetails> read(Partition queue, long offset, int countMax) {
        return connection.read(queue, offset, countMax);
    }

    @Override
    public List<MessageDetails> byKey(String topic, String key, int countMax) {
        return new MessageSearch(connection).byKey(topic, key, countMax);
    }

    @Override
    public Optional<MessageDetails> byId(String topic, String id) {
        return new MessageSearch(connection).byId(topic, id);
    }

    @Override
    public Function<CliMessage, PreparedSend> sender(String topic) {
        MessageSender sender = new MessageSender(connection, topic);
        return message -> new ServerSend(sender, message);
    }

    @Override
    public Member member(Subscription subscription, Consumer<String> notices) {
        return new ServerMember(clients.get(), connection, subscription);
    }

    @Override
    public void close() {
        connection.close();
    }
}
