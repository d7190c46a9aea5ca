package io.ternmq.cli.client;

import io.ternmq.Filter;
import io.ternmq.InvalidRequestException;
import io.ternmq.OutcomeUnknownException;
import io.ternmq.Partition;
import io.ternmq.StartAt;
import io.ternmq.TernMQException;
import io.ternmq.UnavailableException;
import io.ternmq.client.member.ClientRegistration;
import io.ternmq.client.member.OffsetResetListeners;
import io.ternmq.client.offset.PullClient;
import io.ternmq.client.route.TopicRoute;
import io.ternmq.client.wire.PushResponse;
import io.ternmq.client.wire.ServerConnection;
import io.ternmq.client.wire.WireErrors;
import io.ternmq.engine.MemberOptions;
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
 * poll open per queue, and commits its offsets. Unlike the public API's consumer, it returns messages one at a time. A
 * message that is not acknowledged is redelivered.
 *
 * <p>All work happens on the thread that calls {@link #next}. Other threads only enqueue events (responses, server
 * requests) for that thread. Only {@link #wakeUp} is thread-safe.
 */
public final class CliConsumer implements QueueAccess.Member {

    static final String RETRY_PREFIX = "%RETRY%";
    private static final Duration WAIT = Duration.ofSeconds(15);
    private static final long REBALANCE_EVERY_MS = 20_000;
    private static final long COMMIT_EVERY_MS = 5_000;
    private static final long RETRY_AFTER_MS = 1_000;
    private static final long TICK_MS = 500;
    private static final int PULL_COUNT_MAX = 64;

    private final BlockingQueue<Runnable> events = new LinkedBlockingQueue<>();
    private final Queue<Delivery> ready = new ArrayDeque<>();
    private final CliConnection connection;
    private final MemberOptions options;
    private final String topic;
    private final ClientRegistration registration;
    private final AssignedQueues assigned;
    private final EpochClock clock;
    private final Consumer<String> notices;
    private final OutageReporter outageReporter;
    private ClientRegistration.@Nullable Membership membership;
    private long rebalanceAtMs;
    private long commitAtMs;
    private boolean woken;
    private @Nullable Delivery current;

    /** A message, its queue, and the offset to commit once it is consumed. */
    private record Delivery(MessageDetails message, QueueProgress progress, long offsetAfter) {}

    /** @param startAt the start position in queues without a committed offset */
    public record Subscription(String group, String topic, Filter filter, StartAt startAt) {

        /** Returns the options for joining the group. They subscribe to the topic and to the group's retry topic. */
        private MemberOptions memberOptions() {
            Map<String, Filter> topics = Map.of(topic, filter, RETRY_PREFIX + group, Filter.all());
            return new MemberOptions(group, MemberOptions.Mode.PARTITIONED, topics, false, Optional.empty(), startAt);
        }
    }

    /**
     * @param connection owned by this consumer and closed with it
     * @param notices receives a one-line warning when an operation fails and is retried
     */
    public CliConsumer(CliConnection connection, Subscription subscription, Consumer<String> notices) {
        this.connection = connection;
        this.options = subscription.memberOptions();
        this.topic = subscription.topic();
        this.clock = connection.options().clock();
        this.notices = notices;
        this.outageReporter = new OutageReporter(notices, connection.options().nanoClock());
        String clientId = "tern@" + ProcessHandle.current().pid() + "#"
                + Long.toHexString(ThreadLocalRandom.current().nextLong());
        this.registration = new ClientRegistration(new ClientRegistration.Parts(
                clientId,
                connection.connections(),
                connection.routes(),
                clock,
                connection.options().timeoutMs()));
        this.assigned = new AssignedQueues(connection, options, topic);
        connection.connections().on(RequestCode.RESET_CONSUMER_CLIENT_OFFSET, this::onResetRequest);
    }

    @Override
    public void join() {
        if (!tryJoin()) {
            assigned.beginBeforeTopic();
        }
        commitAtMs = clock.time() + COMMIT_EVERY_MS;
    }

    /** Returns false if the topic does not exist and auto-creation is disabled. */
    private boolean tryJoin() {
        rebalanceAtMs = clock.time() + RETRY_AFTER_MS;
        connection.routes().invalidate(topic);
        TopicRoute route = connection.await(connection.routes().route(topic));
        if (route.brokers().isEmpty() && !canAutoCreate()) {
            return false;
        }
        membership = connection.await(registration.join(options, () -> events.add(() -> rebalanceAtMs = 0)));
        rebalance();
        return true;
    }

    /** Returns whether sending a message would auto-create the topic. */
    private boolean canAutoCreate() {
        try {
            return !connection.await(connection.routes().writable(topic)).isEmpty();
        } catch (InvalidRequestException noAutoCreate) {
            return false;
        }
    }

    @Override
    public @Nullable MessageDetails next(Duration timeout) {
        acknowledge();
        long deadlineMs = clock.time() + timeout.toMillis();
        while (true) {
            long nowMs = clock.time();
            tick(nowMs);
            Delivery delivery = ready.poll();
            if (delivery != null) {
                delivery.progress().onDelivered();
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
    public void acknowledge() {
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
        ClientRegistration.Membership joined = membership;
        if (joined != null) {
            attempt("leave", () -> connection.await(joined.leave()));
        }
        connection.close();
    }

    private void tick(long nowMs) {
        if (membership == null) {
            if (nowMs >= rebalanceAtMs) {
                attempt("join", this::tryJoin);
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
        ClientRegistration.Membership joined = membership;
        if (joined == null) {
            return;
        }
        rebalanceAtMs = clock.time() + RETRY_AFTER_MS;
        List<QueueProgress> revoked = assigned.rebalance(registration.clientId(), joined);
        ready.removeIf(delivery -> revoked.contains(delivery.progress()));
        assigned.commit(revoked);
        rebalanceAtMs = clock.time() + (assigned.topicExists() ? REBALANCE_EVERY_MS : RETRY_AFTER_MS);
    }

    private void pull(QueueProgress progress) {
        Object ticket = progress.beginPull();
        var request = new ReadRequest(
                options.group(), progress.queue(), progress.pullOffset(), progress.filter(), PULL_COUNT_MAX, WAIT);
        var unused = connection
                .read(request)
                .whenComplete((found, failure) -> events.add(() -> onPullResult(progress, ticket, found, failure)));
    }

    private void onPullResult(
            QueueProgress progress,
            Object ticket,
            PullClient.@Nullable Found<MessageDetails> found,
            @Nullable Throwable failure) {
        if (!progress.endPull(ticket)) {
            return;
        }
        if (found != null) {
            outageReporter.onSuccess();
            buffer(progress, found);
            return;
        }
        String reason =
                failure == null ? "no response" : WireErrors.cause(failure).getMessage();
        outageReporter.onFailure(String.valueOf(reason));
        progress.retryAt(clock.time() + RETRY_AFTER_MS);
    }

    private void buffer(QueueProgress progress, PullClient.Found<MessageDetails> found) {
        List<MessageDetails> messages = found.messages();
        progress.pulledTo(found.nextOffset(), messages.size());
        for (int i = 0; i < messages.size(); i++) {
            MessageDetails message = messages.get(i).asDelivered();
            boolean last = i == messages.size() - 1;
            ready.add(new Delivery(message, progress, last ? found.nextOffset() : message.queueOffset() + 1));
        }
    }

    /** Handles the server's request to reset offsets. Runs on the event loop. */
    private PushResponse onResetRequest(ServerConnection from, RemotingFrame request) {
        Map<Partition, Long> offsets = OffsetResetListeners.offsets(request);
        events.add(() -> attempt("reset offsets", () -> reset(offsets)));
        return PushResponse.OK;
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
        progress.seek(offset);
    }

    /** Runs an operation; a failure is reported, and the operation is retried when it is next due. */
    private void attempt(String what, Runnable attempt) {
        try {
            attempt.run();
        } catch (UnavailableException | OutcomeUnknownException unavailable) {
            outageReporter.onFailure("cannot " + what + ": " + unavailable.getMessage());
        } catch (TernMQException failed) {
            notices.accept("group " + options.group() + ": cannot " + what + ": " + failed.getMessage());
        }
    }
}
