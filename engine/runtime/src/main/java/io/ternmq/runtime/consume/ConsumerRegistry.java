package io.ternmq.runtime.consume;

import io.ternmq.AllocationStrategy;
import io.ternmq.Partition;
import io.ternmq.RequestHandler;
import io.ternmq.StartAt;
import io.ternmq.Subscription;
import io.ternmq.UnavailableException;
import io.ternmq.engine.Engine;
import io.ternmq.engine.Futures;
import io.ternmq.engine.GroupMember;
import io.ternmq.engine.MemberOptions;
import io.ternmq.engine.VirtualThreads;
import io.ternmq.runtime.message.Awaiting;
import io.ternmq.runtime.message.ContextPropagation;
import io.ternmq.runtime.message.Converters;
import io.ternmq.runtime.read.Positions;
import io.ternmq.runtime.read.Start;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts consumers and tracks the running ones. Thread-safe. */
public final class ConsumerRegistry {

    private static final Logger LOG = LoggerFactory.getLogger(ConsumerRegistry.class);

    /** More platform threads than this are worth a warning. */
    private static final int MANY_THREADS = 1_024;

    private final Engine engine;
    private final ContextPropagation contextPropagation;
    private final Converters converters;
    private final Set<EngineSubscription> running = ConcurrentHashMap.newKeySet();
    private final Set<ConnectingSubscription> connecting = ConcurrentHashMap.newKeySet();

    private @Nullable Isolation isolation;
    private @Nullable JvmKeepAlive keepAlive;

    public ConsumerRegistry(Engine engine, ContextPropagation contextPropagation, Converters converters) {
        this.engine = engine;
        this.contextPropagation = contextPropagation;
        this.converters = converters;
    }

    /**
     * Closes all consumers. First, every consumer stops receiving. Then each consumer waits for its running handlers,
     * up to its own close timeout.
     */
    public void close() {
        connecting.forEach(ConnectingSubscription::stopRetrying);
        Map<EngineSubscription, CompletableFuture<Boolean>> ending = new LinkedHashMap<>();
        running.forEach(each -> ending.put(each, each.beginShutdown()));
        ending.forEach(EngineSubscription::leave);
    }

    /** Returns whether this thread runs a handler, which must not call {@link #close}. */
    public boolean isInHandler() {
        return running.stream().anyMatch(EngineSubscription::isInHandler);
    }

    /** Stops receiving, and runs the task on a thread that the JVM waits for. */
    public Thread closeLater(Runnable closing) {
        running.forEach(each -> {
            var _ = each.beginShutdown();
        });
        return JvmKeepAlive.start("ternmq-close", closing);
    }

    /** Starts the batches that wait to be filled. Returns whether any consumer has an unfinished message. */
    public boolean flush() {
        return running.stream().map(EngineSubscription::flush).reduce(false, Boolean::logicalOr);
    }

    Responder responder(String group, RequestHandler handler) {
        return new Responder(engine, converters, group, handler);
    }

    /** Starts a consumer. If the server is unavailable, the consumer joins its group later. */
    Subscription start(ConsumerPlan plan) {
        try {
            return join(plan);
        } catch (UnavailableException unavailable) {
            ConnectingSubscription later = new ConnectingSubscription(
                    plan, unavailable, () -> join(plan), () -> EngineSubscription.lag(engine, plan), closed -> {
                        connecting.remove(closed);
                        updateKeepAlive();
                    });
            connecting.add(later);
            updateKeepAlive();
            return later;
        }
    }

    private Subscription join(ConsumerPlan plan) {
        AtomicReference<Runnable> membershipCallback = new AtomicReference<>(() -> {});
        GroupMember member = Awaiting.get(engine.join(
                plan.memberOptions(),
                () -> Objects.requireNonNull(membershipCallback.get()).run()));
        Executor executor = plan.options().executor().orElseGet(() -> threads(plan));
        HandlerInvoker invoker = new HandlerInvoker(
                plan.group(),
                plan.interceptors(),
                contextPropagation,
                converters,
                plan.options()
                        .handlerTimeout()
                        .map(timeout -> new HandlerTimeout(engine::schedule, timeout))
                        .orElse(null),
                new FailureLog(engine::schedule),
                executor);
        List<TopicConsumption> topics = new ArrayList<>();
        EngineSubscription subscription = new EngineSubscription(engine, plan, member, invoker, topics, ended -> {
            running.remove(ended);
            updateKeepAlive();
            if (executor instanceof HandlerThreads ownPool) {
                ownPool.shutdown();
            }
        });
        running.add(subscription);
        updateKeepAlive();
        try {
            begin(plan, member, invoker, executor, topics);
        } catch (RuntimeException e) {
            subscription.close();
            throw e;
        }
        member.onReset(offsets -> TopicReading.among(topics).forEach(reading -> reading.reset(offsets)));
        membershipCallback.set(() -> onMembershipChanged(plan, member, topics));
        onMembershipChanged(plan, member, topics);
        return subscription;
    }

    private static Executor threads(ConsumerPlan plan) {
        if (!plan.options().usesPlatformThreads()) {
            return new VirtualThreads("ternmq-" + plan.group() + '-');
        }
        int count = plan.concurrency() * plan.topics().size();
        if (plan.concurrency() > MANY_THREADS) {
            LOG.warn(
                    "Group '{}' will start up to {} platform threads. Virtual threads need far less memory; Spring Boot"
                            + " uses them with spring.threads.virtual.enabled=true",
                    plan.group(),
                    count);
        }
        return HandlerThreads.of(plan.group(), count);
    }

    private synchronized void updateKeepAlive() {
        if (keepAlive == null) {
            keepAlive = new JvmKeepAlive();
        }
        keepAlive.set(!running.isEmpty() || !connecting.isEmpty());
    }

    private void begin(
            ConsumerPlan plan,
            GroupMember member,
            HandlerInvoker invoker,
            Executor executor,
            List<TopicConsumption> topics) {
        if (plan.mode() == MemberOptions.Mode.LEASED) {
            for (TopicPlan topic : plan.topics()) {
                topics.add(new TopicLeasing(engine, member, plan, topic, invoker, executor, isolation()));
            }
            topics.forEach(TopicConsumption::resume);
            return;
        }
        List<TopicReading> readings = new ArrayList<>();
        Positions positions = positions(plan);
        var check = new MemberCheck(engine, member);
        for (TopicPlan topic : plan.topics()) {
            readings.add(new TopicReading(
                    engine,
                    plan,
                    topic,
                    invoker,
                    executor,
                    readingOptions(plan, topic, member, check, positions, invoker.failureLog())));
        }
        if (plan.mode() == MemberOptions.Mode.PARTITIONED) {
            Positions all = Positions.ofMember(engine, plan.group(), Start.at(StartAt.EARLIEST));
            TopicPlan retries = RetryTopic.of(plan);
            readings.add(new TopicReading(
                    engine,
                    plan,
                    retries,
                    invoker,
                    executor,
                    readingOptions(plan, retries, member, check, all, invoker.failureLog())));
        }
        topics.addAll(readings);
        Awaiting.get(Futures.all(readings.stream().map(TopicReading::begin)));
    }

    /** Created on first use, so that opening a queue loads fewer classes. */
    private synchronized Isolation isolation() {
        if (isolation == null) {
            isolation = new Isolation(engine);
        }
        return isolation;
    }

    private Positions positions(ConsumerPlan plan) {
        Start start = Start.at(plan.start());
        if (plan.mode() == MemberOptions.Mode.PARTITIONED) {
            return Positions.ofMember(engine, plan.group(), start);
        }
        return plan.options()
                .offsets()
                .map(file -> Positions.inFile(engine, file, start))
                .orElseGet(() -> Positions.inMemory(engine, start));
    }

    private TopicReading.Options readingOptions(
            ConsumerPlan plan,
            TopicPlan topic,
            GroupMember member,
            MemberCheck check,
            Positions positions,
            FailureLog log) {
        if (plan.mode() == MemberOptions.Mode.BROADCAST) {
            return new TopicReading.Options(
                    positions,
                    TopicShare::whole,
                    (members, partitions) -> partitions,
                    null,
                    new BroadcastFailures(plan.group(), log));
        }
        AllocationStrategy strategy = plan.options().allocation().orElseThrow();
        return new TopicReading.Options(
                positions,
                () -> TopicShare.of(member, topic),
                (members, partitions) ->
                        members.isEmpty() ? List.of() : strategy.allocate(member.name(), members, partitions),
                check,
                new PartitionedFailures(engine, plan, member, log));
    }

    private static void onMembershipChanged(ConsumerPlan plan, GroupMember member, List<TopicConsumption> topics) {
        List<TopicReading> readings = TopicReading.among(topics);
        CompletableFuture<Void> rebalanced = plan.mode() == MemberOptions.Mode.PARTITIONED
                ? Futures.all(readings.stream().map(TopicReading::refresh))
                : CompletableFuture.allOf();
        plan.options().membership().ifPresent(listener -> {
            var _ = rebalanced.whenComplete(
                    (nothing, failure) -> listener.changed(member.members(), assigned(readings)));
        });
    }

    private static List<Partition> assigned(List<TopicReading> readings) {
        return readings.stream()
                .flatMap(reading -> reading.partitions().stream())
                .filter(partition -> !RetryTopic.contains(partition))
                .toList();
    }
}
