package io.ternmq.runtime.consume;

import io.ternmq.AllocationStrategy;
import io.ternmq.BatchHandler;
import io.ternmq.BatchSize;
import io.ternmq.ConsumeInterceptor;
import io.ternmq.ConsumerBuilder;
import io.ternmq.Filter;
import io.ternmq.MembershipListener;
import io.ternmq.MessageHandler;
import io.ternmq.RequestHandler;
import io.ternmq.Retry;
import io.ternmq.StartAt;
import io.ternmq.Subscription;
import io.ternmq.engine.MemberOptions;
import io.ternmq.protocol.receive.Ordering;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Builds a {@link ConsumerPlan} and starts a consumer with it. */
public final class EngineConsumerBuilder implements ConsumerBuilder {

    private static final int CONCURRENCY = 16;
    private static final int CONCURRENCY_MAX = 100_000;
    private static final Duration INVISIBLE = Duration.ofSeconds(60);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration HANDLER_TIMEOUT_MAX = Duration.ofDays(365);

    private final ConsumerRegistry consumers;
    private final String group;
    private final List<TopicPlan> topics = new ArrayList<>();
    private final List<ConsumeInterceptor> interceptors;
    private int concurrency = CONCURRENCY;
    private Ordering ordering = Ordering.KEYS;
    private boolean broadcast;
    private boolean usesPlatformThreads;
    private Retry retry = Retry.classic();
    private Duration invisible = INVISIBLE;
    private Duration closeTimeout = CLOSE_TIMEOUT;
    private @Nullable Duration handlerTimeout;
    private @Nullable Executor executor;
    private @Nullable String lane;
    private @Nullable StartAt start;
    private @Nullable Path offsets;
    private @Nullable AllocationStrategy allocation;
    private @Nullable MembershipListener membership;

    public EngineConsumerBuilder(ConsumerRegistry consumers, String group, List<ConsumeInterceptor> interceptors) {
        this.consumers = consumers;
        this.group = group;
        this.interceptors = new ArrayList<>(interceptors);
    }

    @Override
    public ConsumerBuilder on(String topic, MessageHandler handler) {
        return on(topic, Filter.all(), handler);
    }

    @Override
    public ConsumerBuilder on(String topic, Filter filter, MessageHandler handler) {
        Objects.requireNonNull(handler, "handler");
        return add(new TopicPlan(topic, filter, 1, messages -> handler.handle(messages.get(0))));
    }

    @Override
    public ConsumerBuilder onBatch(String topic, Filter filter, int countMax, BatchHandler handler) {
        return onBatch(topic, filter, BatchSize.upTo(countMax), handler);
    }

    @Override
    public ConsumerBuilder onBatch(String topic, Filter filter, BatchSize size, BatchHandler handler) {
        return add(new TopicPlan(
                topic, filter, Objects.requireNonNull(size, "size"), Objects.requireNonNull(handler, "handler")));
    }

    @Override
    public ConsumerBuilder answer(String topic, RequestHandler handler) {
        return answer(topic, Filter.all(), handler);
    }

    @Override
    public ConsumerBuilder answer(String topic, Filter filter, RequestHandler handler) {
        Objects.requireNonNull(handler, "handler");
        return add(new TopicPlan(topic, filter, 1, consumers.responder(group, handler)));
    }

    @Override
    public ConsumerBuilder concurrency(int count) {
        if (count < 1 || count > CONCURRENCY_MAX) {
            throw new IllegalArgumentException("concurrency: " + count + " (expected: 1 to " + CONCURRENCY_MAX + ")");
        }
        concurrency = count;
        return this;
    }

    @Override
    public ConsumerBuilder platformThreads() {
        usesPlatformThreads = true;
        executor = null;
        return this;
    }

    @Override
    public ConsumerBuilder executor(Executor newExecutor) {
        executor = Objects.requireNonNull(newExecutor, "executor");
        return this;
    }

    @Override
    public ConsumerBuilder ordered() {
        ordering = Ordering.ALL;
        return this;
    }

    @Override
    public ConsumerBuilder unordered() {
        ordering = Ordering.NONE;
        return this;
    }

    @Override
    public ConsumerBuilder broadcast() {
        broadcast = true;
        return this;
    }

    @Override
    public ConsumerBuilder allocate(AllocationStrategy strategy) {
        allocation = Objects.requireNonNull(strategy, "strategy");
        return this;
    }

    @Override
    public ConsumerBuilder offsetsIn(Path file) {
        offsets = Objects.requireNonNull(file, "file");
        return this;
    }

    @Override
    public ConsumerBuilder startAt(StartAt newStart) {
        start = Objects.requireNonNull(newStart, "start");
        return this;
    }

    @Override
    public ConsumerBuilder retry(Retry newRetry) {
        retry = Objects.requireNonNull(newRetry, "retry");
        return this;
    }

    @Override
    public ConsumerBuilder invisible(Duration duration) {
        invisible = InvisibleTime.check(duration);
        return this;
    }

    @Override
    public ConsumerBuilder handlerTimeout(Duration timeout) {
        if (timeout.compareTo(Duration.ofMillis(1)) < 0 || timeout.compareTo(HANDLER_TIMEOUT_MAX) > 0) {
            throw new IllegalArgumentException("handlerTimeout: " + timeout + " (expected: 1 ms to 365 days)");
        }
        handlerTimeout = timeout;
        return this;
    }

    @Override
    public ConsumerBuilder lane(String newLane) {
        if (newLane.isEmpty()) {
            throw new IllegalArgumentException("lane: '' (expected: not empty)");
        }
        lane = newLane;
        return this;
    }

    @Override
    public ConsumerBuilder intercept(ConsumeInterceptor interceptor) {
        interceptors.add(interceptor);
        return this;
    }

    @Override
    public ConsumerBuilder membership(MembershipListener listener) {
        membership = Objects.requireNonNull(listener, "listener");
        return this;
    }

    @Override
    public ConsumerBuilder closeTimeout(Duration timeout) {
        if (timeout.isNegative()) {
            throw new IllegalArgumentException("closeTimeout: " + timeout + " (expected: 0 or more)");
        }
        closeTimeout = timeout;
        return this;
    }

    @Override
    public Subscription start() {
        if (topics.isEmpty()) {
            throw new IllegalStateException("the consumer of '" + group + "' has no topic (expected: one or more)");
        }
        if (offsets != null && !broadcast) {
            throw new IllegalStateException("offsetsIn() requires broadcast()");
        }
        if (broadcast && allocation != null) {
            throw new IllegalStateException("broadcast() and allocate() are mutually exclusive");
        }
        if (lane != null && allocation != null) {
            throw new IllegalStateException(
                    "lane() cannot be combined with allocate(), because lanes apply only to leased messages");
        }
        if (ordering == Ordering.ALL && topics.stream().anyMatch(TopicPlan::fillsBatches)) {
            throw new IllegalStateException("ordered() cannot be combined with a least batch size, because each of its"
                    + " calls gets one key, whose next messages arrive only after that call");
        }
        return consumers.start(plan());
    }

    private ConsumerPlan plan() {
        return new ConsumerPlan(
                group,
                mode(),
                List.copyOf(topics),
                concurrency,
                ordering,
                retry,
                invisible,
                new ConsumerPlan.Options(
                        Optional.ofNullable(executor),
                        usesPlatformThreads,
                        Optional.ofNullable(broadcast ? null : lane),
                        Optional.ofNullable(start),
                        Optional.ofNullable(offsets),
                        Optional.ofNullable(allocation),
                        Optional.ofNullable(membership),
                        closeTimeout,
                        Optional.ofNullable(handlerTimeout)),
                List.copyOf(interceptors));
    }

    private MemberOptions.Mode mode() {
        if (broadcast) {
            return MemberOptions.Mode.BROADCAST;
        }
        return allocation == null ? MemberOptions.Mode.LEASED : MemberOptions.Mode.PARTITIONED;
    }

    private ConsumerBuilder add(TopicPlan topic) {
        if (topics.stream().anyMatch(known -> known.topic().equals(topic.topic()))) {
            throw new IllegalArgumentException("topic: '" + topic.topic() + "' (expected: each one once)");
        }
        topics.add(topic);
        return this;
    }
}
