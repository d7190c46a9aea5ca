package io.ternmq.broker.manage;

import io.ternmq.broker.access.Broker;
import io.ternmq.broker.account.Principal;
import io.ternmq.broker.command.Refusal;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.request.Answer;
import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.Completion;
import io.ternmq.broker.send.SendTerms;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes admin requests. A request is a function of {@link Desk} and runs on one of two admin threads, which may
 * block on the shard and the disk. The threads start with the first request. Thread-safe.
 */
public final class Management implements AutoCloseable {
    /** The queue capacity; further requests are rejected. */
    public static final int WAITING_MAX = 1_024;

    private static final int THREADS = 2;
    private static final long FIRST_MS = 500;
    private static final long STOP_MS_MAX = 2_000;

    private static final Logger LOG = LoggerFactory.getLogger(Management.class);

    private final Desk.Shared shared;
    private final LongSupplier clockMs;
    private final AtomicInteger threadCount = new AtomicInteger();
    private final ScheduledThreadPoolExecutor threads = new ScheduledThreadPoolExecutor(THREADS, this::thread);

    /**
     * @param terms the options for messages that operators resend
     * @param brokerName the name that clients see
     */
    public Management(Broker broker, SendTerms terms, String brokerName) {
        this.clockMs = broker.shard()::timeMs;
        ShardAccess shard = new ShardAccess(broker);
        this.shared = new Desk.Shared(
                shard,
                new Operator(broker, terms),
                brokerName,
                new Jobs(threads, clockMs),
                new Backlog(shard),
                new ReentrantLock());
    }

    /**
     * Submits a request.
     *
     * @param request must return a copy of its data and keep no reference after the call
     * @param answer called on the client's event loop
     */
    public <T> void ask(Client client, Function<Desk, T> request, Answer<? super T> answer) {
        if (threads.getQueue().size() >= WAITING_MAX || threads.isShutdown()) {
            answer.refused(RefusedException.busy());
        } else {
            Principal who = client.principal(); // captured now: the client's next request may have another principal
            threads.execute(() -> client.replies().run(answered(new Desk(client, who, shared), request, answer)));
        }
    }

    /** Runs a request as the owner on the calling thread, which may block. For server startup. */
    public <T> T askHere(Function<Desk, T> request) {
        return request.apply(new Desk(shared.operator(), Principal.OWNER, shared));
    }

    /** Returns the number of queued requests, including scheduled tasks. */
    public int waitingCount() {
        return threads.getQueue().size();
    }

    /** Returns the shard's time in epoch milliseconds. */
    public long timeMs() {
        return clockMs.getAsLong();
    }

    /**
     * Runs a task periodically until this executor is closed, even after a failure. The first run comes early, so that
     * its classes are in the CDS archive, which is recorded during a one-second server run.
     */
    public void every(long periodMs, Consumer<Desk> work) {
        var unused = threads.scheduleWithFixedDelay(
                () -> {
                    try {
                        work.accept(new Desk(shared.operator(), Principal.OWNER, shared));
                    } catch (RuntimeException failed) { // otherwise the executor would cancel the task
                        if (!isStopped(failed)) {
                            LOG.warn("A periodic admin task failed, retrying in {} ms: {}", periodMs, failed.toString());
                        }
                    }
                },
                Math.min(FIRST_MS, periodMs),
                periodMs,
                TimeUnit.MILLISECONDS);
    }

    /** A stopped shard logs the reason itself, and in a cluster another node takes over. */
    private static boolean isStopped(RuntimeException failed) {
        return failed instanceof RefusedException refused && refused.refusal() == Refusal.STOPPED;
    }

    private <T> Completion answered(Desk desk, Function<Desk, T> request, Answer<? super T> answer) {
        try {
            T result = request.apply(desk);
            return told(() -> answer.done(result), answer);
        } catch (RefusedException why) {
            return told(() -> answer.refused(why), answer);
        } catch (IllegalArgumentException wrong) {
            return told(() -> answer.refused(Refuse.illegal(String.valueOf(wrong.getMessage()))), answer);
        } catch (Throwable failed) { // the caller must get a response even after an Error, such as running out of memory for a large response
            LOG.error("An admin request from '{}' failed", desk.client().id(), failed);
            return () -> answer.unknown("see the server log");
        }
    }

    private static Completion told(Completion step, Answer<?> answer) {
        return step.otherwise(() -> answer.unknown("the response could not be built"));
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
            boolean unused = threads.awaitTermination(STOP_MS_MAX, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
