package io.ternmq.jdbc.outbox;

import io.ternmq.InvalidRequestException;
import io.ternmq.TernMQ;
import io.ternmq.TernMQException;
import io.ternmq.admin.NameEscaping;
import io.ternmq.engine.DaemonThreads;
import io.ternmq.jdbc.topic.JdbcPartition;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that relays an outbox. It holds leases only while the target accepts this instance's login. So during an
 * outage it reads nothing, and an instance with a wrong secret leaves the work to the others. Public methods are
 * thread-safe.
 */
public final class OutboxRelay implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(OutboxRelay.class);

    /** How often an instance that does not relay tries to. */
    private static final Duration RETRY = Duration.ofMillis(500);

    private static final Duration LOGIN_RETRY = Duration.ofSeconds(5);

    /** Another cluster can appear at the same address without a failed send. */
    private static final Duration LOGIN_EVERY = Duration.ofMinutes(1);

    private static final int LEASE_BEATS = 4;

    /** As long as closing waits for other pending sends. */
    private static final Duration CLOSE_TIME = Duration.ofSeconds(10);

    private static final Duration CLOSE_POLL = Duration.ofMillis(20);

    private final OutboxStore store;
    private final Supplier<String> login;
    private final Duration beat;
    private final LongSupplier nanoTime;
    private final OutboxLeases leases;
    private final RelayPacing pacing;
    private final PageRelay pages;
    private final Thread thread;
    private volatile @Nullable String outage;
    private @Nullable Assignment assignment;
    private long loginDueNanos;

    /**
     * @param parts those that this instance relays now
     * @param awaited those whose messages this instance could relay
     */
    private record Assignment(
            SenderList senders, List<JdbcPartition> parts, List<JdbcPartition> awaited, long untilNanos) {}

    /** @param login see {@link io.ternmq.engine.Engine#destination}; blocks */
    public OutboxRelay(OutboxStore store, TernMQ target, Supplier<String> login, Duration poll, Duration beat) {
        this.store = store;
        this.login = login;
        this.beat = beat;
        this.nanoTime = store.parts.nanoTime();
        this.leases = new OutboxLeases(store.parts.state(), beat.multipliedBy(LEASE_BEATS));
        this.pacing = new RelayPacing(poll, nanoTime);
        this.pages = new PageRelay(store, target, this::logIn);
        this.thread = DaemonThreads.named("ternmq-outbox").newThread(this::run);
        this.loginDueNanos = nanoTime.getAsLong();
    }

    public void start() {
        thread.start();
    }

    /** Polls soon and frequently for a while, because a message was sent. */
    public void expect() {
        pacing.expect();
    }

    /** Returns why this instance cannot relay all messages; empty if it knows no reason. */
    public Optional<String> obstacle() {
        return Optional.ofNullable(outage).or(pages::waitingCause);
    }

    private void run() {
        try {
            while (!pacing.isClosing()) {
                try {
                    step();
                } catch (RuntimeException | Error e) { // last-resort handler of the thread
                    onFailure(e);
                    pacing.pause(e instanceof InvalidRequestException ? LOGIN_RETRY : RETRY);
                }
            }
            if (store.settings.relays()) {
                flush();
            }
        } catch (InterruptedException | TernMQException e) {
            LOG.warn("Closing without relaying the outbox; its messages stay in the database: {}", e.toString());
        } finally {
            resign();
        }
    }

    /** Returns whether it has found work. */
    private boolean step() throws InterruptedException {
        Assignment current = assignment();
        if (current.parts().isEmpty()) {
            outage = null;
            pacing.pause(store.settings.relays() ? RETRY : beat);
            return false;
        }
        long beganNanos = nanoTime.getAsLong();
        PageReader.Result result = pages.relay(current.senders(), current.parts());
        if (outage != null) {
            outage = null;
            LOG.info("The outbox is relayed again");
        }
        switch (result) {
            case OUTDATED -> assignment = null;
            case IDLE -> pacing.idle(nanoTime.getAsLong() - beganNanos);
            case CAUGHT_UP -> pacing.caughtUp(nanoTime.getAsLong() - beganNanos);
            default -> {}
        }
        return result != PageReader.Result.IDLE;
    }

    private Assignment assignment() {
        long nowNanos = nanoTime.getAsLong();
        if (assignment != null && nowNanos - assignment.untilNanos() < 0) {
            return assignment;
        }
        pages.settle();
        if (nowNanos - loginDueNanos >= 0) {
            logIn();
        }
        Assignment renewed = pages.call(connection -> {
            SenderList senders = store.senders(connection, "");
            List<String> held =
                    leases.renew(connection, store.settings.relays() ? senders.relayableByLease() : Map.of());
            List<JdbcPartition> all = store.rows.partitions(connection, senders.relayable());
            List<JdbcPartition> parts = all.stream()
                    .filter(part ->
                            held.contains(NameEscaping.unescape(part.partition().topic())))
                    .toList();
            return new Assignment(senders, parts, all, nowNanos + (parts.isEmpty() ? Duration.ZERO : beat).toNanos());
        });
        assignment = renewed;
        return renewed;
    }

    private void logIn() {
        String destination = login.get();
        SenderList _ = pages.call(connection -> store.senders(connection, destination));
        loginDueNanos = nanoTime.getAsLong() + LOGIN_EVERY.toNanos();
    }

    private void onFailure(Throwable failure) {
        if (!(failure instanceof TernMQException)) {
            store.parts.failures().record(failure);
        } else if (outage == null) {
            LOG.warn("Failed to relay the outbox, retrying: {}", failure.toString());
        }
        outage = String.valueOf(failure.getMessage());
        loginDueNanos = nanoTime.getAsLong();
        resign();
    }

    private void resign() {
        assignment = null;
        pages.forgetWaitingTopics();
        try {
            pages.settle();
            List<String> _ = pages.call(connection -> leases.renew(connection, Map.of()));
        } catch (TernMQException e) {
            LOG.debug("The outbox's leases are left to expire: {}", e.toString());
        }
    }

    /** Relays what is due now, or waits until the instance with the lease has. */
    private void flush() throws InterruptedException {
        long endNanos = nanoTime.getAsLong() + CLOSE_TIME.toNanos();
        long nowMs = pages.call(connection -> store.parts.dialect().number(connection, "SELECT $now"))
                .orElseThrow();
        pages.forgetWaitingTopics();
        assignment = null;
        if (store.lag().messages() == 0) {
            return;
        }
        while (hasDue(nowMs)) {
            if (nanoTime.getAsLong() - endNanos >= 0) {
                LOG.warn(
                        "Closing after {} s of relaying; the outbox's other messages stay in the database",
                        CLOSE_TIME.toSeconds());
                return;
            }
            if (!step()) {
                pacing.pauseWhileClosing(CLOSE_POLL);
            }
        }
        pages.waitingCause()
                .ifPresent(cause -> LOG.warn("Closing; some of the outbox's messages stay in the database: {}", cause));
    }

    private boolean hasDue(long timeMs) {
        List<JdbcPartition> parts = assignment().awaited();
        List<String> skipped = pages.waitingTopics();
        return pages.call(connection -> store.rows.hasDue(connection, parts, skipped, timeMs)
                || !store.log.withBacklog(connection, parts).isEmpty());
    }

    /** First relays the messages that are due, unless the target or the database fails. */
    @Override
    public void close() {
        pacing.close();
        try {
            thread.join(CLOSE_TIME.plusSeconds(1).toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        thread.interrupt();
    }
}
