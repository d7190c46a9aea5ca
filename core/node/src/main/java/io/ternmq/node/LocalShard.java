package io.ternmq.node;

import io.ternmq.broker.admin.AdminExecutor;
import io.ternmq.broker.admin.RedriveFloor;
import io.ternmq.broker.core.Broker;
import io.ternmq.broker.request.Client;
import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import org.agrona.concurrent.EpochClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A shard that this node leads, together with its services. The instance and the services exist only for the duration
 * of that leadership. Thread-safe.
 */
public final class LocalShard implements ShardRef, ShardLeader, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LocalShard.class);
    private static final PerShard<AdminExecutor> ADMIN_EXECUTORS = new PerShard<>(LocalShard::newAdminExecutor);

    private final Node node;
    private final int number;
    private final Broker broker;
    private final ShardIdentity identity;
    private final Map<PerShard<?>, Object> services = new ConcurrentHashMap<>();
    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private final Set<CallerLoop> loops = Collections.newSetFromMap(new WeakHashMap<>());
    private volatile boolean isClosed;

    LocalShard(Node node, int number, Broker broker, ShardIdentity identity) {
        this.node = node;
        this.number = number;
        this.broker = broker;
        this.identity = identity;
        broker.shard().setResolvedLetters((topic, scratch) -> RedriveFloor.of(broker.shard(), topic, scratch));
    }

    public int number() {
        return number;
    }

    public Node node() {
        return node;
    }

    public Broker broker() {
        return broker;
    }

    public ShardIdentity identity() {
        return identity;
    }

    /** Returns the memory account for state that is discarded when this node stops leading the shard. */
    public MemoryAccount memory() {
        return broker.memory();
    }

    /** Returns the wall clock, which may jump. */
    public EpochClock clock() {
        return broker.clock();
    }

    /** Returns the shard's monotonic time in epoch milliseconds. */
    public long timeMs() {
        return broker.timeMs();
    }

    /** Binds the caller to this shard, for direct calls. Call on the caller's event loop. */
    public Client client(Caller caller) {
        ShardBindings bindings = caller.bindings();
        return bindings == null ? new BoundClient(caller, this) {} : bindings.client(caller, this);
    }

    @Override
    public <R> Cancellable attempt(Caller caller, ShardRequest<R> request, Callback<? super R> callback) {
        var attempt = new LocalAttempt<>(this, caller, request, callback);
        attempt.start();
        return attempt;
    }

    /** @throws RejectedException if the shard closed before the first use */
    public AdminExecutor adminExecutor() {
        return ADMIN_EXECUTORS.of(this);
    }

    private AdminExecutor newAdminExecutor() {
        return new AdminExecutor(broker, identity.produceOptions(), identity.brokerName(), identity.creation());
    }

    @SuppressWarnings("unchecked") // the owner has constructed it
    <S> S instance(PerShard<S> owner) {
        Object service = services.get(owner);
        return (S) (service == null ? create(owner) : service);
    }

    private synchronized Object create(PerShard<?> owner) {
        Object service = services.get(owner);
        if (service == null) {
            requireOpen();
            service = owner.construct(this);
            services.put(owner, service);
            if (service instanceof AutoCloseable resource) {
                resources.push(resource);
            }
        }
        return service;
    }

    private void requireOpen() {
        if (isClosed) {
            throw new RejectedException(ErrorCode.STOPPED, identity.brokerName() + " has stopped on this node");
        }
    }

    /** Returns false if the shard has closed. */
    boolean addLoop(CallerLoop loop) {
        synchronized (loops) {
            if (!isClosed) {
                loops.add(loop);
            }
            return !isClosed;
        }
    }

    /** Stops routing requests here and closes the services. The broker and its shard stay open. */
    @Override
    public void close() {
        node.router().shard(number).resign(this);
        List<AutoCloseable> open;
        synchronized (this) {
            isClosed = true;
            open = List.copyOf(resources);
            resources.clear();
        }
        for (AutoCloseable resource : open) {
            try {
                resource.close();
            } catch (Exception e) {
                LOG.error("Failed to close a service of {}", identity.brokerName(), e);
            }
        }
        synchronized (loops) {
            loops.forEach(loop -> loop.execute(() -> loop.unlink(this)));
            loops.clear();
        }
    }
}
