package io.ternmq.mqtt;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.GenericFutureListener;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.MetricsSnapshot;
import io.ternmq.admin.Page;
import io.ternmq.mqtt.connection.MqttConnections;
import io.ternmq.mqtt.connection.MqttMetrics;
import io.ternmq.mqtt.session.SessionAdministration;
import io.ternmq.node.admin.local.ShardMqtt;
import io.ternmq.protocol.mqtt.TopicFilter;
import io.ternmq.protocol.mqtt.TopicName;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs admin operations on the MQTT event loop in short steps, between which clients are served. Thread-safe, but it
 * blocks, so it must not be called on that loop.
 */
final class MqttAdministration implements ShardMqtt.Running {
    private static final long STEP_S_MAX = 30;
    private static final long METRICS_S_MAX = 5;
    private static final int STEPS_PER_PAGE_MAX = 100;
    private static final int PAGES_PER_DELETION_MAX = 10;
    private static final int LOAD_WAITS_MAX = 100;
    private static final long LOAD_WAIT_MS = 20;

    private final EventLoop loop;
    private final Future<Boolean> ended;
    private final Supplier<MqttConnections> server;
    private final Supplier<@Nullable MqttConnections> serverIfUsed;
    private final List<String> addresses;

    /**
     * @param server returns the server's state, which it creates if necessary; called on the loop
     * @param serverIfUsed like {@code server}, but returns null instead of creating the state; called on the loop
     */
    MqttAdministration(
            EventLoop loop,
            Future<Boolean> ended,
            Supplier<MqttConnections> server,
            Supplier<@Nullable MqttConnections> serverIfUsed,
            List<String> addresses) {
        this.loop = loop;
        this.ended = ended;
        this.server = server;
        this.serverIfUsed = serverIfUsed;
        this.addresses = List.copyOf(addresses);
    }

    @Override
    public List<String> addresses() {
        return addresses;
    }

    @Override
    public MqttCounts counts() {
        return onLoop(STEP_S_MAX, result -> result.onSuccess(MqttMetrics.counts(server.get())));
    }

    /** Returns an empty list if the MQTT event loop does not respond, so that the other metrics are still reported. */
    @Override
    public List<MetricsSnapshot.Family> metrics() {
        try {
            return onLoop(METRICS_S_MAX, result -> result.onSuccess(MqttMetrics.of(serverIfUsed.get())));
        } catch (RejectedException unavailable) {
            return List.of();
        }
    }

    @Override
    public Page<MqttSessionView> sessions(SessionQuery query, Page.Request page) {
        return fill(page, part -> step((state, result) -> state.sessions(query, part, result)));
    }

    @Override
    public void deleteSession(String clientId) {
        boolean _ = this.<Boolean>step((state, result) ->
                state.deleteSession(clientId, () -> server.get().sessionDeleted(clientId), result));
    }

    @Override
    public boolean deleteUnusedSession(String clientId, Instant offlineSince) {
        return this.<Boolean>step((state, result) -> state.deleteUnusedSession(
                clientId, offlineSince.toEpochMilli(), () -> server.get().sessionDeleted(clientId), result));
    }

    @Override
    public Page<MqttSubscriptionView> subscriptions(String clientId, String topic, Page.Request page) {
        requireValid(topic.isEmpty() ? null : TopicName.validate(topic));
        return fill(page, part -> step((state, result) -> state.subscriptions(clientId, topic, part, result)));
    }

    @Override
    public void deleteSubscription(String clientId, String filter) {
        boolean _ = this.<Boolean>step((state, result) -> state.deleteSubscription(clientId, filter, result));
    }

    @Override
    public Page<RetainedMessage> retained(String filter, int bodyBytesMax, Page.Request page) {
        requireValid(bodyBytesMax < 0 ? "body size: " + bodyBytesMax + " (expected: 0 or more)" : null);
        Page<String> topics = retainedTopics(filter, page);
        return new Page<>(
                step((state, result) -> state.readRetained(topics.items(), bodyBytesMax, result)), topics.next());
    }

    @Override
    public RetainedDeletion deleteRetained(String filter, String after) {
        int deleted = 0;
        String next = after;
        for (int i = 0; i < PAGES_PER_DELETION_MAX && next != null; i++) {
            Page<String> topics = retainedTopics(filter, new Page.Request(next, Page.LIMIT_MAX));
            deleted += this.<Integer>step((state, result) -> state.deleteRetained(topics.items(), result));
            next = topics.next();
            if (topics.items().size() < Page.LIMIT_MAX) {
                break;
            }
        }
        return new RetainedDeletion(deleted, next);
    }

    private Page<String> retainedTopics(String filter, Page.Request page) {
        requireValid(TopicFilter.validate(filter));
        boolean _ = this.<Boolean>step((state, result) -> awaitLoaded(state, LOAD_WAITS_MAX, result));
        return fill(page, part -> step((state, result) -> state.retainedTopics(TopicFilter.of(filter), part, result)));
    }

    /** Waits until the retained messages of all shards are loaded. Loading starts only when MQTT is first used. */
    private void awaitLoaded(SessionAdministration state, int waitsLeft, Callback<Boolean> result) {
        if (state.isLoaded()) {
            result.onSuccess(true);
        } else if (waitsLeft == 0) {
            result.onRejected(new RejectedException(
                    ErrorCode.BUSY, "the retained messages of a shard are not loaded; try again in a moment"));
        } else {
            var _ = loop.schedule(() -> awaitLoaded(state, waitsLeft - 1, result), LOAD_WAIT_MS, TimeUnit.MILLISECONDS);
        }
    }

    private static void requireValid(@Nullable String problem) {
        if (problem != null) {
            throw AdminException.invalid(problem);
        }
    }

    /** Builds one page by joining the partial pages that successive calls of {@code parts} return. */
    private static <T> Page<T> fill(Page.Request page, Function<Page.Request, Page<T>> parts) {
        List<T> items = new ArrayList<>();
        String next = page.after();
        for (int i = 0; i < STEPS_PER_PAGE_MAX && next != null && items.size() < page.limit(); i++) {
            var request = new Page.Request(next, page.limit() - items.size());
            Page<T> part = parts.apply(request);
            items.addAll(part.items());
            next = part.next();
        }
        return new Page<>(items, next);
    }

    private <T> T step(BiConsumer<SessionAdministration, Callback<T>> step) {
        return onLoop(
                STEP_S_MAX,
                result -> step.accept(new SessionAdministration(server.get().sessions()), result));
    }

    private <T> T onLoop(long timeoutS, Consumer<Callback<T>> step) {
        var result = new CompletableFuture<T>();
        Callback<T> callback = Callback.of(result::complete, result::completeExceptionally);
        // A closing shard waits for its admin calls, so a call must stop waiting once the leadership has ended.
        GenericFutureListener<Future<Boolean>> stopped = end -> callback.onUnknown("MQTT has stopped on this node");
        ended.addListener(stopped);
        try {
            loop.execute(() -> {
                try {
                    step.accept(callback);
                } catch (RuntimeException failure) {
                    result.completeExceptionally(failure);
                }
            });
            return result.get(timeoutS, TimeUnit.SECONDS);
        } catch (RejectedExecutionException e) {
            throw new RejectedException(ErrorCode.STOPPED, "MQTT has stopped on this node");
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : new IllegalStateException(e);
        } catch (TimeoutException e) {
            throw new RejectedException(ErrorCode.OUTCOME_UNKNOWN, "MQTT did not respond within " + timeoutS + " s");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RejectedException(ErrorCode.OUTCOME_UNKNOWN, "the server is stopping");
        } finally {
            ended.removeListener(stopped);
        }
    }
}
