package io.ternmq.server.client;

import io.ternmq.Health;
import io.ternmq.Partition;
import io.ternmq.client.offset.Reading;
import io.ternmq.client.route.TopicRoute;
import io.ternmq.client.send.Draft;
import io.ternmq.client.send.Stored;
import io.ternmq.engine.OffsetRange;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/** {@link QueueAccess} for a server or cluster. */
public final class ServerQueue implements QueueAccess {

    private final Servers servers;
    private final Topics topics;

    /** @param servers closed with this object */
    public ServerQueue(Servers servers) {
        this.servers = servers;
        this.topics = new Topics(servers);
    }

    private record ServerLetter(MessageSender sender, Draft draft) implements Letter {

        @Override
        public CompletableFuture<Stored> send() {
            return sender.send(draft);
        }

        @Override
        public CompletableFuture<Stored> sendUnlessStored() {
            return sender.sendUnlessStored(draft);
        }
    }

    @Override
    public Health health() {
        return servers.await(servers.admin().health());
    }

    @Override
    public List<String> topics() {
        return topics.names();
    }

    @Override
    public List<Partition> find(String topic) {
        return topics.find(topic).map(TopicRoute::readable).orElse(List.of());
    }

    @Override
    public OffsetRange range(Partition queue) {
        return servers.await(servers.offsets().range(queue));
    }

    @Override
    public long offsetAt(Partition queue, Instant time) {
        return servers.await(servers.offsets().at(queue, time));
    }

    @Override
    public Reading.Found<ReceivedMessage> read(Partition queue, long offset, int countMax) {
        return servers.read(queue, offset, countMax);
    }

    @Override
    public List<ReceivedMessage> byKey(String topic, String key, int countMax) {
        return new MessageSearch(servers).byKey(topic, key, countMax);
    }

    @Override
    public Optional<ReceivedMessage> byId(String topic, String id) {
        return new MessageSearch(servers).byId(topic, id);
    }

    @Override
    public Function<OutgoingMessage, Letter> sender(String topic) {
        MessageSender sender = new MessageSender(servers, topic);
        return message -> new ServerLetter(sender, sender.draft(message));
    }

    @Override
    public Member member(GroupMember.Wish wish, Consumer<String> notices) {
        return new GroupMember(servers, wish, notices);
    }

    @Override
    public void close() {
        servers.close();
    }
}
