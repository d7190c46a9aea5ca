package io.ternmq.node.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.broker.core.Broker;
import io.ternmq.broker.core.CreationRules;
import io.ternmq.broker.core.PeerShard;
import io.ternmq.broker.member.Membership;
import io.ternmq.broker.request.CommittedReplies;
import io.ternmq.log.LogSettings;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.node.Caller;
import io.ternmq.node.Cancellable;
import io.ternmq.node.LocalShard;
import io.ternmq.node.Node;
import io.ternmq.node.ShardHandle;
import io.ternmq.node.ShardIdentity;
import io.ternmq.node.ShardLeader;
import io.ternmq.node.ShardRequest;
import io.ternmq.node.ShardRouter;
import io.ternmq.protocol.codec.RecordCodec;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.Shard;
import io.ternmq.shard.ShardListener;
import io.ternmq.shard.ShardLog;
import io.ternmq.shard.ShardSettings;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Outcome;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.dedup.RecentSends;
import io.ternmq.shard.lease.Leases;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Real shards behind two nodes in one process. The leader node leads them all; the front node reaches them through
 * links that encode every request and result, and that can lose a response.
 */
final class MessagingFixture implements AutoCloseable {
    private static final HostAddress HOST = HostAddress.of(new byte[] {127, 0, 0, 1}, 10_911);

    final List<Broker> brokers = new ArrayList<>();
    /** How many of the next responses the links lose. */
    final AtomicInteger responsesToLose = new AtomicInteger();

    /** The front node's time. It stands still, so that no receive takes a slow shard for a missing one. */
    final AtomicLong nodeTimeMs = new AtomicLong(System.currentTimeMillis());

    /** The shards whose links never respond. */
    final Set<Integer> frozen = ConcurrentHashMap.newKeySet();

    /** The requests that the links have carried. */
    final List<ShardRequest<?>> requests = new CopyOnWriteArrayList<>();

    final AtomicInteger priorityResponses = new AtomicInteger();

    private final Node leader;
    private final Node front;
    private final boolean isRemote;
    private final Messaging messaging;

    MessagingFixture(int shards, boolean isRemote) {
        this.isRemote = isRemote;
        List<ShardHandle> led = new ArrayList<>();
        List<ShardHandle> followed = new ArrayList<>();
        for (int number = 0; number < shards; number++) {
            Broker broker = open(number);
            brokers.add(broker);
            led.add(ShardHandle.unreplicated(number, brokerName(number)));
            followed.add(ShardHandle.replicated(number, brokerName(number), broker::catalog, System::nanoTime));
        }
        leader = node(led);
        front = node(followed);
        Messaging.register(leader);
        messaging = new Messaging(isRemote ? front : leader);
        for (int number = 0; number < shards; number++) {
            int own = number;
            brokers.get(number)
                    .setPeerShards(() -> IntStream.range(0, shards)
                            .filter(other -> other != own)
                            .mapToObj(other -> new PeerShard(
                                    other,
                                    brokerName(other),
                                    "127.0.0.1:10911",
                                    "",
                                    0,
                                    brokers.get(other).catalog()))
                            .toList());
            var identity =
                    new ShardIdentity("c", brokerName(number), "127.0.0.1:10911", HOST, new CreationRules(true, true));
            followed.get(number).follow(new Link(leader.lead(number, brokers.get(number), identity)));
        }
    }

    static String brokerName(int number) {
        return number == 0 ? "broker-a" : "broker-a-shard-" + number;
    }

    private static Broker open(int number) {
        CommittedReplies replies = new CommittedReplies();
        try {
            ShardSettings settings = ShardSettings.of(
                    LogSettings.defaults().withSizes(1 << 20, 16_384, 4_096), ShardSettings.Flush.ASYNC);
            ShardListener listener = new ShardListener() {
                @Override
                public void batchCompleted() {
                    replies.flush();
                }
            };
            // with the table of recent sends, as in a cluster
            ShardLog log = ShardLog.open(
                    settings,
                    new FaultyDisk(number).root(),
                    System::currentTimeMillis,
                    listener,
                    RecentSends.forHeap(1 << 20));
            Shard shard = Shard.lead(settings, log, System::currentTimeMillis, System::nanoTime, listener);
            shard.start();
            return new Broker(shard, new Membership(System::nanoTime), replies, System::currentTimeMillis);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Node node(List<ShardHandle> handles) {
        Broker first = brokers.get(0);
        return new Node(
                new ShardRouter(handles), first.authentication(), first.memory(), first.readers(), nodeTimeMs::get);
    }

    /** Leaves the front node without a leader for the shard. */
    void cutOff(int shard) {
        front.router().shard(shard).follow(null);
    }

    void topic(TopicConfig config) {
        IntStream.range(0, brokers.size()).forEach(shard -> topic(shard, config));
    }

    void topic(int shard, TopicConfig config) {
        this.<Topic>ask(shard, outcome -> StateCommands.putTopic(config, outcome));
    }

    <T> T ask(int shard, Function<Outcome<T>, Command> command) {
        var result = new CompletableFuture<T>();
        assertThat(brokers.get(shard).shard().submit(command.apply(new Outcome<>() {
                    @Override
                    public void onCommitted(T value) {
                        result.complete(value);
                    }

                    @Override
                    public void onRejected(ErrorCode code, String detail) {
                        result.completeExceptionally(new RejectedException(code, detail));
                    }
                })))
                .isTrue();
        return result.join();
    }

    /** Sums a count over all shards. */
    int count(BiFunction<Leases, Outcome<Integer>, Command> command) {
        return IntStream.range(0, brokers.size())
                .map(shard -> this.<Integer>ask(
                        shard,
                        outcome -> command.apply(brokers.get(shard).shard().leases(), outcome)))
                .sum();
    }

    /** Returns the number of the topic's messages in each shard. */
    List<Long> stored(String name) {
        return brokers.stream()
                .map(broker -> {
                    Topic topic = broker.catalog().topic(name);
                    return topic == null
                            ? 0
                            : Arrays.stream(topic.queueNos())
                                    .mapToLong(broker.shard().queues()::maxOffset)
                                    .sum();
                })
                .toList();
    }

    interface Operation<T> {
        void start(Messaging messaging, Caller caller, Callback<T> callback);
    }

    /** Starts the operation on the caller's loop. An unknown outcome fails the future with {@code OUTCOME_UNKNOWN}. */
    <T> CompletableFuture<T> run(Operation<T> operation) {
        Caller caller = (isRemote ? front : leader).internalCaller();
        var result = new CompletableFuture<T>();
        caller.callerLoop()
                .execute(() -> operation.start(
                        messaging,
                        caller,
                        callback(
                                result::complete,
                                result::completeExceptionally,
                                detail -> result.completeExceptionally(
                                        new RejectedException(ErrorCode.OUTCOME_UNKNOWN, detail)))));
        return result.orTimeout(60, TimeUnit.SECONDS);
    }

    private static <T> Callback<T> callback(
            Consumer<T> success, Consumer<RejectedException> rejected, Consumer<String> unknown) {
        return new Callback<>() {
            @Override
            public void onSuccess(T result) {
                success.accept(result);
            }

            @Override
            public void onRejected(RejectedException rejection) {
                rejected.accept(rejection);
            }

            @Override
            public void onUnknown(String detail) {
                unknown.accept(detail);
            }
        };
    }

    private final class Link implements ShardLeader {
        private final LocalShard shard;

        Link(LocalShard shard) {
            this.shard = shard;
        }

        @Override
        @SuppressWarnings("unchecked")
        public <R> Cancellable attempt(Caller caller, ShardRequest<R> request, Callback<? super R> callback) {
            assertThat(leader.requestType(request.getClass().getSimpleName())).isEqualTo(request.getClass());
            requests.add(request);
            if (frozen.contains(shard.number())) {
                return () -> {};
            }
            Consumer<R> respond = result -> {
                if (responsesToLose.getAndUpdate(count -> Math.max(0, count - 1)) > 0) {
                    if (request.needsDelivery(result)) {
                        request.onUndelivered(shard, shard.client(caller), result);
                    }
                    callback.onUnknown("the connection was lost");
                } else {
                    callback.onSuccess((R) RecordCodec.decode(RecordCodec.encode(result), result.getClass()));
                    priorityResponses.addAndGet(request instanceof FindDeliverableQueues ? 1 : 0);
                }
            };
            ShardRequest<R> decoded = RecordCodec.decode(RecordCodec.encode(request), request.getClass());
            return shard.attempt(caller, decoded, callback(respond, callback::onRejected, callback::onUnknown));
        }
    }

    @Override
    public void close() {
        front.close();
        leader.close();
        for (Broker broker : brokers) {
            broker.close();
            broker.shard().close();
        }
    }
}
