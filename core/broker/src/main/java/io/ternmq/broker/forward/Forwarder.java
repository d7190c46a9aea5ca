package io.ternmq.broker.forward;

import io.ternmq.broker.core.Arrivals;
import io.ternmq.broker.core.Broker;
import io.ternmq.protocol.naming.Names;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.copy.ForwardQueues;
import io.ternmq.shard.copy.ForwardedBatch;
import io.ternmq.shard.tail.QueueWatch;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** Drains a shard's {@link ForwardQueues}, for as long as this node leads it. A busy queue has a thread. Thread-safe. */
public final class Forwarder implements Arrivals, AutoCloseable {
    private static final long STOP_MS_MAX = 2_000;

    private final Broker broker;
    private final int number;
    private final Transport transport;
    private final QueueWatch watch = new QueueWatch(this::onAppended);
    private final AtomicBoolean isWatching = new AtomicBoolean();
    private final Map<Integer, QueueForwarder> queues = new ConcurrentHashMap<>();
    private final ExecutorService threads = Executors.newCachedThreadPool(Forwarder::newThread);

    /** Calls the leaders of other shards. */
    public interface Transport {
        CompletableFuture<ForwardedBatch.ForwardResult> send(int destination, ForwardedBatch batch);

        /** Calls {@link Arrivals#await} in the shard where the message waits. */
        CompletableFuture<ForwardQueues.StoredAt> await(ForwardQueues.StoredAt waiting);
    }

    /** @param number that of the broker's shard */
    public Forwarder(Broker broker, int number, Transport transport) {
        this.broker = broker;
        this.number = number;
        this.transport = transport;
    }

    private static Thread newThread(Runnable work) {
        var thread = new Thread(work, "tern-forward");
        thread.setDaemon(true);
        return thread;
    }

    public void start() {
        broker.catalog().addTopicListener(name -> {
            if (name.equals(Names.FORWARD_TOPIC)) {
                findQueues();
            }
        });
        findQueues();
    }

    private void findQueues() {
        Topic topic = broker.catalog().topic(Names.FORWARD_TOPIC);
        if (topic == null) {
            return;
        }
        if (!isWatching.getAndSet(true)) {
            broker.watch(watch);
        }
        for (int destination = 0; destination < topic.queueCount(); destination++) {
            watch.add(topic.queueNo(destination));
            queue(destination).wake();
        }
    }

    private void onAppended() {
        var _ = watch.drain();
        queues.values().forEach(QueueForwarder::wake);
    }

    private QueueForwarder queue(int destination) {
        return queues.computeIfAbsent(
                destination, absent -> new QueueForwarder(broker, number, destination, transport, threads));
    }

    @Override
    public CompletableFuture<ForwardQueues.StoredAt> await(int destination, long offset) {
        var arrived = new CompletableFuture<ForwardQueues.StoredAt>();
        var _ = queue(destination)
                .receipts()
                .await(offset)
                .thenCompose(stored ->
                        stored.isWaiting() ? transport.await(stored) : CompletableFuture.completedFuture(stored))
                .handle((stored, failure) -> failure == null
                        ? arrived.complete(stored)
                        : arrived.completeExceptionally(Arrivals.late(destination)));
        return arrived;
    }

    /** Does not interrupt, because that would close a file channel of the shard. */
    @Override
    public void close() {
        watch.close();
        threads.shutdown();
        queues.values().forEach(QueueForwarder::stop);
        try {
            var _ = threads.awaitTermination(STOP_MS_MAX, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
