package io.ternmq.node;

import io.ternmq.admin.WireNames;
import io.ternmq.admin.problem.ProblemList;
import io.ternmq.broker.account.Authentication;
import io.ternmq.broker.core.Broker;
import io.ternmq.broker.core.Readers;
import io.ternmq.protocol.access.AccessMode;
import io.ternmq.protocol.access.PasswordHashing;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.access.SecretKeys;
import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.protocol.limit.MemoryLimit;
import io.ternmq.protocol.limit.ProblemLog;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.net.ProxyProtocol;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.function.Consumer;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/**
 * The state and services that exist once per process, regardless of which shards the process currently leads.
 * Thread-safe.
 */
public final class Node implements AutoCloseable {
    private static final HostAddress LOOPBACK = HostAddress.of(new byte[] {127, 0, 0, 1}, 0);

    private final ShardRouter router;
    private volatile ProxyProtocol proxyProtocol = ProxyProtocol.NODES_ONLY;
    private final Authentication authentication;
    private final MemoryAccount memory;
    private final Readers readers;
    private final EpochClock clock;
    private final ProblemList problems;
    private final SiteGate siteGate;
    private final Map<String, Class<?>> requestTypes = new ConcurrentHashMap<>();
    private final Map<Class<?>, PerShard<?>> receivers = new ConcurrentHashMap<>();
    private final List<Consumer<LocalShard>> leadListeners = new CopyOnWriteArrayList<>();
    private final Set<CompletableFuture<?>> pendingCalls = ConcurrentHashMap.newKeySet();
    /** The event loop for the node's own calls. Its thread starts with the first task. */
    private final ScheduledThreadPoolExecutor internalLoop = new ScheduledThreadPoolExecutor(1, Node::newThread);

    private final Caller internalCaller = new DetachedCaller(
            "",
            Principal.OWNER,
            LOOPBACK,
            new MemoryLimit(Long.MAX_VALUE, Long.MAX_VALUE).newShare(),
            new CallerLoop(internalLoop, () -> {}));

    /** The node closes none of its arguments. */
    public Node(
            ShardRouter router,
            Authentication authentication,
            MemoryAccount memory,
            Readers readers,
            EpochClock clock) {
        this.router = router;
        this.authentication = authentication;
        this.memory = memory;
        this.readers = readers;
        this.clock = clock;
        this.problems = new ProblemList(clock::time, new ProblemLog());
        this.siteGate = new SiteGate(router, internalCaller.callerLoop());
    }

    /** Returns a node with a single shard, which the given broker serves. */
    public static Node standalone(Broker broker, ShardIdentity identity) {
        var router = new ShardRouter(List.of(ShardHandle.unreplicated(0, identity.brokerName())));
        var node = new Node(router, broker.authentication(), broker.memory(), broker.readers(), broker.clock());
        var _ = node.lead(0, broker, identity);
        return node;
    }

    private static Thread newThread(Runnable work) {
        var thread = new Thread(work, "tern-node");
        thread.setDaemon(true);
        return thread;
    }

    public ShardRouter router() {
        return router;
    }

    public SiteGate siteGate() {
        return siteGate;
    }

    /** Returns the service that authenticates clients against the users stored in the metadata shard. */
    public Authentication authentication() {
        return authentication;
    }

    /** Call at startup, before the ports are opened. */
    public void configureAccess(AccessMode mode, SecretKeys keys, PasswordHashing hashing) {
        authentication.configure(mode, keys, hashing);
    }

    /** Returns the account that tracks memory used outside any shard, for example by connections. */
    public MemoryAccount memory() {
        return memory;
    }

    /** Returns the list to which any part of this node reports what is wrong with the node or its machine. */
    public ProblemList problems() {
        return problems;
    }

    public Readers readers() {
        return readers;
    }

    /** Runs slow work off the event loop. If too much work is queued already, runs it on the calling thread instead. */
    public void offload(Runnable work) {
        readers.offload(work);
    }

    /** Returns the wall clock. */
    public EpochClock clock() {
        return clock;
    }

    /** Returns the metadata shard's time in epoch milliseconds if that shard is local, otherwise the wall clock's. */
    public long timeMs() {
        LocalShard metadata = router.metadata().local();
        return metadata == null ? clock.time() : metadata.broker().timeMs();
    }

    /**
     * Registers request types that other nodes may send to this node. On the wire, a type is identified by its
     * {@link WireNames name}.
     *
     * @param types {@link ShardRequest} records, or sealed interfaces, which register all the records that implement
     *     them
     */
    public void register(Class<?>... types) {
        for (Class<?> type : types) {
            if (type.isSealed()) {
                register(type.getPermittedSubclasses());
            } else if (!type.isRecord() || !ShardRequest.class.isAssignableFrom(type)) {
                throw new IllegalArgumentException(type + " (expected: a record that implements ShardRequest)");
            } else if (requestTypes.computeIfAbsent(WireNames.of(type), name -> type) != type) {
                throw new IllegalArgumentException(type + " (expected: a wire name that no other request has)");
            }
        }
    }

    /** Returns the registered request type of that name, or null. */
    public @Nullable Class<?> requestType(String name) {
        return requestTypes.get(name);
    }

    /** {@linkplain #register Registers} types of {@link ServiceRequest} that run on the given service. */
    public void serve(PerShard<?> service, Class<?>... types) {
        for (Class<?> type : types) {
            if (type.isSealed()) {
                serve(service, type.getPermittedSubclasses());
            } else {
                register(type);
                receivers.put(type, service);
            }
        }
    }

    @SuppressWarnings("unchecked") // the caller of serve() pairs each type with its service
    <S> PerShard<S> receiverOf(ServiceRequest<?, S> request) {
        return (PerShard<S>) Objects.requireNonNull(receivers.get(request.getClass()), "the request is not served");
    }

    /** Calls the listener for each shard that this node leads, now or later. Register it while the node starts. */
    public void onLead(Consumer<LocalShard> listener) {
        leadListeners.add(listener);
        for (ShardHandle handle : router.shards()) {
            LocalShard local = handle.local();
            if (local != null) {
                listener.accept(local);
            }
        }
    }

    /**
     * Makes this node the shard's leader: requests for the shard go to the given broker until the returned object is
     * closed.
     */
    public LocalShard lead(int number, Broker broker, ShardIdentity identity) {
        var shard = new LocalShard(this, number, broker, identity);
        router.shard(number).lead(shard);
        try {
            leadListeners.forEach(listener -> listener.accept(shard));
        } catch (RuntimeException failure) {
            shard.close();
            throw failure;
        }
        return shard;
    }

    /** Returns the caller for the node's own work. It has all permissions and its own event loop. */
    public Caller internalCaller() {
        return internalCaller;
    }

    /**
     * Calls a shard from any thread. Cancelling the future cancels the call.
     *
     * @param as supplies the id, principal and address
     * @return completes on the {@linkplain #internalCaller internal event loop}, or fails with a {@link
     *     RejectedException}
     */
    @SuppressWarnings("CollectionUndefinedEquality") // futures are compared by identity
    public <R> CompletableFuture<R> callAsync(ShardHandle shard, Caller as, ShardRequest<R> request) {
        CallerLoop loop = internalCaller.callerLoop();
        var caller = new DetachedCaller(as.id(), as.principal(), as.address(), internalCaller.memory(), loop);
        var result = new CompletableFuture<R>();
        pendingCalls.add(result);
        var _ = result.whenComplete((value, failure) -> pendingCalls.remove(result));
        if (internalLoop.isShutdown()) {
            result.completeExceptionally(new RejectedException(ErrorCode.STOPPED, "the server is stopping"));
        }
        loop.execute(() -> {
            Cancellable call =
                    shard.call(caller, request, Callback.<R>of(result::complete, result::completeExceptionally));
            var unusedStage = result.whenComplete((value, failure) -> {
                if (result.isCancelled()) {
                    loop.execute(call::cancel);
                }
            });
        });
        return result;
    }

    /** Fails the node's own calls, and closes the services of the shards that are still local. */
    @Override
    public void close() {
        internalLoop.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        // not shutdownNow(): an interrupt could close a file channel that the thread shares with a shard
        internalLoop.shutdown();
        var unknown = new RejectedException(ErrorCode.OUTCOME_UNKNOWN, "the server is stopping");
        pendingCalls.forEach(call -> call.completeExceptionally(unknown));
        for (ShardHandle handle : router.shards()) {
            LocalShard local = handle.local();
            if (local != null) {
                local.close();
            }
        }
    }

    public ProxyProtocol proxyProtocol() {
        return proxyProtocol;
    }

    /** Call at startup, before the ports are opened. */
    public void setProxyProtocol(ProxyProtocol newProxyProtocol) {
        proxyProtocol = newProxyProtocol;
    }
}
