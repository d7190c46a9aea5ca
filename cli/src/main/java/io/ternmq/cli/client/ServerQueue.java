package io.ternmq.cli.client;

import io.ternmq.Health;
import io.ternmq.Partition;
import io.ternmq.client.offset.PullClient;
import io.ternmq.client.route.TopicRoute;
import io.ternmq.client.send.RawSendResult;
import io.ternmq.client.send.WireMessage;
import io.ternmq.engine.OffsetRange;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/** {@link QueueAccess} for a server or cluster. */
public final class ServerQueue implements QueueAccess {

    private final AdminConnection adminConnection;
    private final TopicAdminClient topicAdminClient;

    /** @param adminConnection closed with this object */
    public ServerQueue(AdminConnection adminConnection) {
        this.adminConnection = adminConnection;
        this.topicAdminClient = new TopicAdminClient(adminConnection);
    }

    private record ServerSend(MessageSender sender, WireMessage draft) implements PreparedSend {

        @Override
        public CompletableFuture<RawSendResult> send() {
            return sender.send(draft);
        }

        @Override
        public CompletableFuture<RawSendResult> sendUnlessStored() {
            return sender.sendUnlessStored(draft);
        }
    }

    @Override
    public Health health() {
        return adminConnection.await(adminConnection.admin().health());
    }

    @Override
    public List<String> topics() {
        return topicAdminClient.names();
    }

    @Override
    public List<Partition> find(String topic) {
        return topicAdminClient.find(topic).map(TopicRoute::readable).orElse(List.of());
    }

    @Override
    public OffsetRange range(Partition queue) {
        return adminConnection.await(adminConnection.offsets().range(queue));
    }

    @Override
    public long offsetAt(Partition queue, Instant time) {
        return adminConnection.await(adminConnection.offsets().at(queue, time));
    }

    @Override
    public PullClient.Found<MessageDetails> read(Partition queue, long offset, int countMax) {
        return adminConnection.read(queue, offset, countMax);
    }

    @Override
    public List<MessageDetails> byKey(String topic, String key, int countMax) {
        return new MessageSearch(adminConnection).byKey(topic, key, countMax);
    }

    @Override
    public Optional<MessageDetails> byId(String topic, String id) {
        return new MessageSearch(adminConnection).byId(topic, id);
    }

    @Override
    public Function<CliMessage, PreparedSend> sender(String topic) {
        MessageSender sender = new MessageSender(adminConnection, topic);
        return message -> new ServerSend(sender, sender.prepare(message));
    }

    @Override
    public Member member(CliConsumer.Subscription subscription, Consumer<String> notices) {
        return new CliConsumer(adminConnection, subscription, notices);
    }

    @Override
    public void close() {
        adminConnection.close();
    }
}
