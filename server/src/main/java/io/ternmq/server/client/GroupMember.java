package io.ternmq.server.client;

import io.ternmq.Filter;
import io.ternmq.InvalidRequestException;
import io.ternmq.OutcomeUnknownException;
import io.ternmq.Partition;
import io.ternmq.StartAt;
import io.ternmq.TernMQException;
import io.ternmq.UnavailableException;
import io.ternmq.client.member.Presence;
import io.ternmq.client.member.Resets;
import io.ternmq.client.offset.Reading;
import io.ternmq.client.route.TopicRoute;
import io.ternmq.client.wire.Connection;
import io.ternmq.client.wire.Failures;
import io.ternmq.client.wire.PushAnswer;
import io.ternmq.engine.MemberTerms;
import io.ternmq.engine.ReadRequest;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.RequestCode;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/**
 * A consumer group member that works like RocketMQ's own clients: it computes its queue assignment, keeps one long
 * poll open per queue, and commits its offsets. Unlike the API's consumer it returns messages one at a time, and an
 * unacknowledged message is redelivered.
 *
 * <p>All work happens on the thread that calls {@link #next}; other threads enqueue events (responses, server
 * requests) for it. Only {@link #wakeUp} is thread-safe.
 */
public final class GroupMember implements QueueAccess.Member {

    private static final String RETRY_PREFIX = "%RETRY%";
    private static final Duration WAIT = Duration.ofSeconds(15);
    private static final long REBALANCE_EVERY_MS = 20_000;
    private static final long COMMIT_EVERY_MS = 5_000;
    private static final long RETRY_AFTER_MS = 1_000;
    private static final long TICK_MS = 500;
    private static final int PULL_COUNT_MAX = 64;

    private final BlockingQueue<Runnable> events = new LinkedBlockingQueue<>();
    private final Queue<Delivery> ready = new ArrayDeque<>();
    private final Servers servers;
    private final MemberTerms terms;
    private final String topic;
    private final Presence presence;
    private final AssignedQueues assigned;
    private final EpochClock clock;
    private final Consumer<String> notices;
    private final Outage outage;
    private Presence.@Nullable Seat seat;
    private long rebalanceAtMs;
    private long commitAtMs;
    private boolean woken;
    private @Nullable Delivery current;

    /** A message, its queue, and the offset to commit once it is consumed. */
    private record Delivery(ReceivedMessage message, QueueProgress progress, long offsetAfter) {}

    /** @param startAt the start position in queues without a committed offset */
    public record Wish(String group, String topic, Filter filter, StartAt startAt) {

        /** Adds the group's retry topic, which every member also reads. */
        private MemberTerms terms() {
            Map<String, Filter> topics = Map.of(topic, filter, RETRY_PREFIX + group, Filter.all());
            return new MemberTerms(group, MemberTerms.Mode.PARTITIONED, topics, false, Optional.empty(), startAt);
        }
    }

    /**
     * @param servers owned by this consumer and closed with it
     * @param notices receives a line when an operation fails and is retried
     */
    public GroupMember(Servers servers, Wish wish, Consumer<String> notices) {
        this.servers = servers;
        this.terms = wish.terms();
        this.topic = wish.topic();
        this.clock = servers.terms().clock();
        this.notices = notices;
        this.outage = new Outage(notices, servers.terms().nanoClock());
        String clientId = "tern@" + ProcessHandle.current().pid() + "#"
                + Long.toHexString(ThreadLocalRandom.current().nextLong());
        this.presence = new Presence(new Presence.Parts(
                clientId,
                servers.connections(),
                servers.routes(),
                clock,
                servers.terms().timeoutMs()));
        this.assigned = new AssignedQueues(servers, terms, topic);
        servers.connections().on(RequestCode.RESET_CONSUMER_CLIENT_OFFSET, this::resetAsked);
    }

    @Override
    public void join() {
        if (!joinWherePossible()) {
            assigned.beginBeforeTopic();
        }
        commitAtMs = clock.time() + COMMIT_EVERY_MS;
    }

    /** Returns false if the topic does not exist and auto-creation is disabled. */
    private boolean joinWherePossible() {
        rebalanceAtMs = clock.time() + RETRY_AFTER_MS;
        servers.routes().forget(topic);
        TopicRoute route = servers.await(servers.routes().route(topic));
        if (route.brokers().isEmpty() && !hasFutureBrokers()) {
            return false;
        }
        seat = servers.await(presence.join(terms, () -> events.add(() -> rebalanceAtMs = 0)));
        rebalance();
        return true;
    }

    /** Returns whether the topic's first message would create it. */
    private boolean hasFutureBrokers() {
        try {
            return !servers.await(servers.routes().writable(topic)).isEmpty();
        } catch (InvalidRequestException notByItself) {
            return false;
        }
    }

    @Override
    public @Nullable ReceivedMessage next(Duration timeout) {
        done();
        long deadlineMs = clock.time() + timeout.toMillis();
        while (true) {
            long nowMs = clock.time();
            tick(nowMs);
            Delivery delivery = ready.poll();
            if (delivery != null) {
                delivery.progress().taken();
                current = delivery;
                return delivery.message();
            }
            if (nowMs >= deadlineMs || !runEvent(Math.min(TICK_MS, deadlineMs - nowMs))) {
                return null;
            }
        }
    }

    /** Returns false if {@link #next} should return to its caller. */
    private boolean runEvent(long waitMs) {
        try {
            Runnable event = events.poll(waitMs, TimeUnit.MILLISECONDS);
            woken = false;
            if (event != null) {
                event.run();
            }
            return !woken;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @Override
    public void done() {
        if (current != null) {
            current.progress().consumedTo(current.offsetAfter());
            current = null;
        }
    }

    @Override
    public void wakeUp() {
        events.add(() -> woken = true);
    }

    /** Commits the consumed offsets and leaves the group. */
    @Override
    public void close() {
        attempt("commit", () -> assigned.commit(assigned.all()));
        Presence.Seat mine = seat;
        if (mine != null) {
            attempt("leave", () -> servers.await(mine.leave()));
        }
        servers.close();
    }

    private void tick(long nowMs) {
        if (seat == null) {
            if (nowMs >= rebalanceAtMs) {
                attempt("join", this::joinWherePossible);
            }
            return;
        }
        if (nowMs >= rebalanceAtMs) {
            attempt("rebalance", this::rebalance);
        }
        if (nowMs >= commitAtMs) {
            commitAtMs = nowMs + COMMIT_EVERY_MS;
            attempt("commit", () -> assigned.commit(assigned.all()));
        }
        for (QueueProgress progress : assigned.all()) {
            if (progress.mayPull(nowMs)) {
                pull(progress);
            }
        }
    }

    private void rebalance() {
        Presence.Seat mine = seat;
        if (mine == null) {
            return;
        }
        rebalanceAtMs = clock.time() + RETRY_AFTER_MS;
        List<QueueProgress> lost = assigned.rebalance(presence.clientId(), mine);
        ready.removeIf(delivery -> lost.contains(delivery.progress()));
        assigned.commit(lost);
        rebalanceAtMs = clock.time() + (assigned.isTopicThere() ? REBALANCE_EVERY_MS : RETRY_AFTER_MS);
    }

    private void pull(QueueProgress progress) {
        Object ticket = progress.beginPull();
        var request = new ReadRequest(
                terms.group(), progress.queue(), progress.pullOffset(), progress.filter(), PULL_COUNT_MAX, WAIT);
        var unused = servers.read(request)
                .whenComplete((found, failure) -> events.add(() -> pulled(progress, ticket, found, failure)));
    }

    private void pulled(
            QueueProgress progress,
            Object ticket,
            Reading.@Nullable Found<ReceivedMessage> found,
            @Nullable Throwable failure) {
        if (!progress.endPull(ticket)) {
            return;
        }
        if (found != null) {
            outage.isOver();
            take(progress, found);
            return;
        }
        String why = failure == null ? "no response" : Failures.cause(failure).getMessage();
        outage.failed(String.valueOf(why));
        progress.pullAgainAt(clock.time() + RETRY_AFTER_MS);
    }

    private void take(QueueProgress progress, Reading.Found<ReceivedMessage> found) {
        List<ReceivedMessage> messages = found.messages();
        progress.pulledTo(found.nextOffset(), messages.size());
        for (int i = 0; i < messages.size(); i++) {
            ReceivedMessage message = messages.get(i);
            boolean last = i == messages.size() - 1;
            ready.add(new Delivery(message, progress, last ? found.nextOffset() : message.queueOffset() + 1));
        }
    }

    /** Handles the server's request to reset offsets. Runs on the event loop. */
    private PushAnswer resetAsked(Connection from, RemotingFrame request) {
        Map<Partition, Long> offsets = Resets.offsets(request);
        events.add(() -> attempt("reset offsets", () -> reset(offsets)));
        return PushAnswer.DONE;
    }

    private void reset(Map<Partition, Long> offsets) {
        for (QueueProgress progress : assigned.all()) {
            Long offset = offsets.get(progress.queue());
            if (offset != null) {
                moveTo(progress, offset);
            }
        }
        assigned.commit(assigned.all());
    }

    private void moveTo(QueueProgress progress, long offset) {
        ready.removeIf(delivery -> delivery.progress() == progress);
        if (current != null && current.progress() == progress) {
            current = null;
        }
        progress.moveTo(offset);
    }

    /** Runs an operation; a failure is reported, and the operation is retried when it is next due. */
    private void attempt(String what, Runnable attempt) {
        try {
            attempt.run();
        } catch (UnavailableException | OutcomeUnknownException away) {
            outage.failed("cannot " + what + ": " + away.getMessage());
        } catch (TernMQException failed) {
            notices.accept("group " + terms.group() + ": cannot " + what + ": " + failed.getMessage());
        }
    }
}
