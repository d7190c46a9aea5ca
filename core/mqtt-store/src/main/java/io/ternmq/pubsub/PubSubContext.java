package io.ternmq.pubsub;

import io.ternmq.broker.core.Broker;
import io.ternmq.broker.core.CountedReaders;
import io.ternmq.broker.core.PeerShardReader;
import io.ternmq.broker.core.Readers;
import io.ternmq.broker.core.RemoteReaders;
import io.ternmq.broker.request.Client;
import io.ternmq.node.Caller;
import io.ternmq.node.CallerLoop;
import io.ternmq.node.LocalShard;
import io.ternmq.node.ShardBindings;
import io.ternmq.node.messaging.Messaging;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.protocol.limit.MemoryLimit;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.Shard;
import io.ternmq.shard.catalog.Catalog;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Gives this package access to the metadata shard. Also acts as the caller of the requests that the server makes for
 * MQTT.
 */
final class PubSubContext implements Caller {
    private final LocalShard shard;
    private final ScheduledExecutorService eventLoop;
    private final CallerLoop loop;
    private final Client client;
    private final Messaging messaging;
    private final ShardBindings bindings = new ShardBindings();
    private final Readers remoteReaders;

    /** Unlimited, because readers process each result before reading more. */
    private final MemoryLimit.Share memory = new MemoryLimit(Long.MAX_VALUE, Long.MAX_VALUE).newShare();

    private volatile boolean isClosed;
    private boolean isStopped;

    PubSubContext(Messaging messaging, LocalShard shard, ScheduledExecutorService eventLoop) {
        this.shard = shard;
        this.remoteReaders =
                new CountedReaders(new RemoteReaders(), shard.memory().limits(), "reads from other nodes");
        this.eventLoop = eventLoop;
        this.loop = new CallerLoop(task -> eventLoop.execute(unlessStopped(task)), this::schedule, () -> {});
        this.messaging = messaging;
        this.client = shard.client(this);
    }

    private void schedule(long delayMs, Runnable task) {
        var _ = eventLoop.schedule(unlessStopped(task), delayMs, TimeUnit.MILLISECONDS);
    }

    /**
     * Wraps a task so that it does nothing once this context has stopped. The event loop outlives this leadership, and
     * late callbacks must not affect the next leader.
     */
    private Runnable unlessStopped(Runnable task) {
        return () -> {
            if (!isStopped) {
                task.run();
            }
        };
    }

    LocalShard shard() {
        return shard;
    }

    Broker broker() {
        return shard.broker();
    }

    /** @throws RejectedException if this context has been closed */
    Shard openShard() {
        if (isClosed) {
            throw new RejectedException(ErrorCode.STOPPED, "the shard has stopped");
        }
        return broker().shard();
    }

    Catalog catalog() {
        return broker().catalog();
    }

    MemoryAccount account() {
        return broker().memory();
    }

    /** Returns this caller, bound to the metadata shard. */
    Client client() {
        return client;
    }

    Messaging messaging() {
        return messaging;
    }

    /** Returns the threads that read the given shard. */
    Readers readers(PeerShardReader replica) {
        return replica.isRemote() ? remoteReaders : broker().readers();
    }

    long nowMs() {
        return broker().timeMs();
    }

    /** Runs the step after the delay, unless this context has been closed. */
    @Override
    public void later(long delayMs, Runnable step) {
        if (!isClosed) {
            loop.later(delayMs, () -> {
                if (!isClosed) {
                    step.run();
                }
            });
        }
    }

    /** Closes the context. Tasks that are already queued, such as final writes, still run. */
    void close() {
        isClosed = true;
        schedule(1, () -> isStopped = true);
        remoteReaders.close();
    }

    @Override
    public String id() {
        return "mqtt";
    }

    @Override
    public Principal principal() {
        return Principal.OWNER;
    }

    @Override
    public HostAddress address() {
        return shard.identity().storeHost();
    }

    @Override
    public boolean isOpen() {
        return !isClosed;
    }

    @Override
    public MemoryLimit.Share memory() {
        return memory;
    }

    @Override
    public ShardBindings bindings() {
        return bindings;
    }

    @Override
    public CallerLoop callerLoop() {
        return loop;
    }
}
