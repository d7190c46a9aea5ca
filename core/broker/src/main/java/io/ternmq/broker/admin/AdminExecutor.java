package io.ternmq.broker.admin;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.AuditAdmin;
import io.ternmq.admin.common.Jobs;
import io.ternmq.admin.problem.Limit;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.broker.core.Broker;
import io.ternmq.broker.core.ConsumerRules;
import io.ternmq.broker.core.CreationRules;
import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.Completion;
import io.ternmq.broker.send.ProduceOptions;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.limit.Owner;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs requests against a shard's {@link AdminService}. A request may block on the shard and the disk. It runs either
 * on the caller's thread or on one of this executor's two threads, which also run jobs and periodic tasks.
 * Thread-safe.
 */
public final class AdminExecutor implements AutoCloseable {
    /** The queue capacity; further requests are rejected. */
    public static final int WAITING_MAX = LimitKind.ADMIN_QUEUE.max();

    private static final int THREADS = 2;
    private static final long INITIAL_DELAY_MS = 500;
    private static final long STOP_MS_MAX = 2_000;

    private static final Logger LOG = LoggerFactory.getLogger(AdminExecutor.class);

    private final AdminService.Shared shared;
    private final Limit queueLimit;

    private final ReadWriteLock running = new ReentrantReadWriteLock();
    private final AtomicInteger threadCount = new AtomicInteger();
    private final ScheduledThreadPoolExecutor threads = new ScheduledThreadPoolExecutor(THREADS, this::thread);

    /** Creates an executor with group auto-creation disabled. */
    public AdminExecutor(Broker broker, ProduceOptions options, String brokerName) {
        this(broker, options, brokerName, new CreationRules(false, false));
    }

    /**
     * @param options the options for messages that operators resend
     * @param brokerName the name that clients see
     */
    public AdminExecutor(Broker broker, ProduceOptions options, String brokerName, CreationRules creation) {

        InternalProducer producer = new InternalProducer(broker, options);
        ShardAccess shard = new ShardAccess(broker, brokerName, producer);
        this.queueLimit = broker.memory().limits().get(LimitKind.ADMIN_QUEUE);
        queueLimit.measure("shard", () -> new Limit.Use(threads.getQueue().size(), WAITING_MAX));
        AtomicLong lastJobId = new AtomicLong();
        Jobs jobs = new Jobs(
                threads,
                broker::timeMs,
                () -> shard.label() == null ? lastJobId.incrementAndGet() : Jobs.clusterWideId(broker.timeMs()),
                shard::label,
                LOG::error,
                () -> broker.memory().limits().hit(LimitKind.ADMIN_JOBS, ""));
        var delayLevels = new DelayLevelCounts(shard);
        this.shared = new AdminService.Shared(
                shard,
                new ConsumerRules(broker, creation),
                jobs,
                new Backlog(shard, delayLevels),
                new ReentrantLock(),
                delayLevels);
        jobs.auditTo((action, subject, details) -> new Audit(shard)
                .append(action, subject, AuditText.line(shard.timeMs(), AuditAdmin.SERVER, action, subject, details)));
    }

    /**
     * Runs a request on the calling thread, which may block. {@link #close} waits for it.
     *
     * @throws RejectedException with {@code STOPPED} if this executor is closed
     */
    public <T extends @Nullable Object> T callAs(Principal principal, Function<AdminService, T> request) {
        return callAs(principal, Owner.SERVER, request);
    }

    /** Like {@link #callAs(Principal, Function)}, for a client that owns what the request creates. */
    public <T extends @Nullable Object> T callAs(Principal principal, Owner owner, Function<AdminService, T> request) {
        if (threads.isShutdown() || !running.readLock().tryLock()) {
            throw new RejectedException(ErrorCode.STOPPED, "the shard has stopped on this node");
        }
        try {
            return request.apply(new AdminService(principal, owner, shared));
        } finally {
            running.readLock().unlock();
        }
    }

    /**
     * Submits a request.
     *
     * @param request must return a copy of its data and keep no reference after the call
     * @param callback called on the client's event loop
     */
    public <T> void submit(Client client, Function<AdminService, T> request, Callback<? super T> callback) {
        if (threads.getQueue().size() >= WAITING_MAX || threads.isShutdown()) {
            queueLimit.hit(client.name());
            callback.onRejected(RejectedException.busy());
        } else {
            Principal principal =
                    client.principal(); // captured now: the client's next request may have another principal
            Owner owner = client.owner();
            threads.execute(
                    () -> client.replies().run(execute(new AdminService(principal, owner, shared), request, callback)));
        }
    }

    /** Returns the number of queued requests, including scheduled tasks. */
    public int waitingCount() {
        return threads.getQueue().size();
    }

    /**
     * Runs a task periodically until this executor is closed, even after a failure. The first run comes early, so that
     * the task's classes get into the launcher's AOT cache, which is recorded during a short run of a server.
     */
    public void schedulePeriodic(long periodMs, Consumer<AdminService> work) {
        var _ = threads.scheduleWithFixedDelay(
                () -> {
                    try {
                        work.accept(new AdminService(Principal.OWNER, Owner.SERVER, shared));
                    } catch (RuntimeException failure) { // an uncaught exception would cancel all later runs
                        if (!isStopped(failure)) {
                            LOG.warn(
                                    "A periodic admin task failed, retrying in {} ms: {}",
                                    periodMs,
                                    failure.toString());
                        }
                    }
                },
                Math.min(INITIAL_DELAY_MS, periodMs),
                periodMs,
                TimeUnit.MILLISECONDS);
    }

    /**
     * Returns whether the failure only means that the shard has stopped. That needs no warning: the shard logs why it
     * stopped, and in a cluster another node takes over.
     */
    private static boolean isStopped(RuntimeException failure) {
        return failure instanceof RejectedException rejected && rejected.errorCode() == ErrorCode.STOPPED;
    }

    private <T> Completion execute(
            AdminService admin, Function<AdminService, T> request, Callback<? super T> callback) {
        try {
            T result = request.apply(admin);
            return guarded(() -> callback.onSuccess(result), callback);
        } catch (RejectedException rejection) {
            return guarded(() -> callback.onRejected(rejection), callback);
        } catch (IllegalArgumentException | AdminException invalid) {
            return guarded(
                    () -> callback.onRejected(AdminErrors.illegal(String.valueOf(invalid.getMessage()))), callback);
        } catch (
                Throwable
                        failure) { // the caller must get a response even after an Error, such as running out of memory
            // for a large response
            LOG.error("An admin request failed", failure);
            return () -> callback.onUnknown("see the server log");
        }
    }

    private static Completion guarded(Completion step, Callback<?> callback) {
        return step.otherwise(() -> callback.onUnknown("the response could not be built"));
    }

    private Thread thread(Runnable work) {
        Thread thread = new Thread(work, "tern-manage-" + threadCount.getAndIncrement());
        thread.setDaemon(true);
        return thread;
    }

    /**
     * Waits for running requests and drops queued ones. Does not interrupt, because that would close the file channel
     * shared with the shard.
     */
    @Override
    public void close() {
        threads.getQueue().clear();
        threads.shutdown();
        try {
            var _ = threads.awaitTermination(STOP_MS_MAX, TimeUnit.MILLISECONDS);
            boolean unusedLocked = running.writeLock().tryLock(STOP_MS_MAX, TimeUnit.MILLISECONDS); // never released
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
