package io.ternmq.runtime.consume;

import io.ternmq.AllocationStrategy;
import io.ternmq.MembershipListener;
import io.ternmq.Partition;
import io.ternmq.RequestHandler;
import io.ternmq.StartAt;
import io.ternmq.Subscription;
import io.ternmq.UnavailableException;
import io.ternmq.engine.Engine;
import io.ternmq.engine.GroupMember;
import io.ternmq.engine.MemberTerms;
import io.ternmq.engine.StoredMessage;
import io.ternmq.runtime.message.Awaiting;
import io.ternmq.runtime.message.Converters;
import io.ternmq.runtime.message.Inheritance;
import io.ternmq.runtime.read.Positions;
import io.ternmq.runtime.read.Start;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts consumers and tracks the running ones. Thread-safe. */
public final class Members {

    private static final Logger LOG = LoggerFactory.getLogger(Members.class);

    private final Engine engine;
    private final Inheritance inheritance;
    private final Converters converters;
    private final Set<EngineSubscription> running = ConcurrentHashMap.newKeySet();
    private final Set<ConnectingSubscription> connecting = ConcurrentHashMap.newKeySet();

    public Members(Engine engine, Inheritance inheritance, Converters converters) {
        this.engine = engine;
        this.inheritance = inheritance;
        this.converters = converters;
    }

    /**
     * Closes all consumers. All stop receiving first; then each waits for its handlers up to its own close timeout.
     */
    public void close() {
        connecting.forEach(ConnectingSubscription::end);
        Map<EngineSubscription, CompletableFuture<Boolean>> ending = new LinkedHashMap<>();
        running.forEach(each -> ending.put(each, each.ending()));
        ending.forEach(EngineSubscription::leave);
    }

    Responder responder(String group, RequestHandler handler) {
        return new Responder(engine, converters, group, handler);
    }

    /** Starts a consumer. If the server is unavailable, the consumer joins its group later. */
    Subscription start(ConsumerPlan plan) {
        try {
            return join(plan);
        } catch (UnavailableException away) {
            ConnectingSubscription later = new ConnectingSubscription(
                    plan, away, () -> join(plan), () -> EngineSubscription.lag(engine, plan), connecting::remove);
            connecting.add(later);
            return later;
        }
    }

    private Subscription join(ConsumerPlan plan) {
        AtomicReference<@Nullable Runnable> news = new AtomicReference<>();
        GroupMember member = Awaiting.get(engine.join(plan.terms(), () -> {
            Runnable told = news.get();
            if (told != null) {
                told.run();
            }
        }));
        ThreadPoolExecutor own = plan.options().executor().isPresent()
                ? null
                : HandlerThreads.of(
                        plan.group(), plan.concurrency() * plan.topics().size());
        Executor executor = own != null ? own : plan.options().executor().orElseThrow();
        Handling handling = new Handling(plan.group(), plan.interceptors(), inheritance, converters);
        List<TopicConsumption> topics = new ArrayList<>();
        AtomicReference<@Nullable EngineSubscription> self = new AtomicReference<>();
        EngineSubscription subscription = new EngineSubscription(engine, plan, member, handling, topics, () -> {
            EngineSubscription ended = self.get();
            if (ended != null) {
                running.remove(ended);
            }
            if (own != null) {
                own.shutdown();
            }
        });
        self.set(subscription);
        running.add(subscription);
        try {
            begin(plan, member, handling, executor, topics);
        } catch (RuntimeException e) {
            subscription.close();
            throw e;
        }
        member.onReset(offsets -> reset(topics, offsets));
        news.set(() -> changed(plan, member, topics));
        changed(plan, member, topics);
        return subscription;
    }

    private void begin(
            ConsumerPlan plan,
            GroupMember member,
            Handling handling,
            Executor executor,
            List<TopicConsumption> topics) {
        if (plan.mode() == MemberTerms.Mode.LEASED) {
            for (TopicPlan topic : plan.topics()) {
                topics.add(new TopicLeasing(engine, member, plan, topic, handling, executor));
            }
            topics.forEach(TopicConsumption::resume);
            return;
        }
        List<TopicReading> readings = new ArrayList<>();
        Positions positions = positions(plan);
        for (TopicPlan topic : plan.topics()) {
            readings.add(new TopicReading(engine, plan, topic, handling, executor, terms(plan, member, positions)));
        }
        if (plan.mode() == MemberTerms.Mode.PARTITIONED) {
            Positions all = Positions.ofMember(engine, plan.group(), Start.at(StartAt.EARLIEST));
            readings.add(
                    new TopicReading(engine, plan, RetryTopic.of(plan), handling, executor, terms(plan, member, all)));
        }
        topics.addAll(readings);
        Awaiting.get(CompletableFuture.allOf(
                readings.stream().map(TopicReading::begin).toArray(CompletableFuture<?>[]::new)));
    }

    private Positions positions(ConsumerPlan plan) {
        Start start = Start.at(plan.start());
        if (plan.mode() == MemberTerms.Mode.PARTITIONED) {
            return Positions.ofMember(engine, plan.group(), start);
        }
        return plan.options()
                .offsets()
                .map(file -> Positions.inFile(engine, file, start))
                .orElseGet(() -> Positions.forNow(engine, start));
    }

    private static TopicReading.Terms terms(ConsumerPlan plan, GroupMember member, Positions positions) {
        if (plan.mode() == MemberTerms.Mode.BROADCAST) {
            return new TopicReading.Terms(positions, partitions -> partitions, (message, failure) -> {
                LOG.warn(
                        "Handler of group '{}' failed for message {}; broadcast messages are not retried",
                        plan.group(),
                        message,
                        failure);
                return Members::nothing;
            });
        }
        AllocationStrategy strategy = plan.options().allocation().orElseThrow();
        return new TopicReading.Terms(
                positions,
                partitions -> strategy.allocate(member.name(), member.members(), partitions),
                (message, failure) -> sendingBack(plan, member, message, failure));
    }

    @SuppressWarnings("NullAway") // null is the only value of Void
    private static CompletableFuture<Void> nothing() {
        return CompletableFuture.completedFuture(null);
    }

    private static Supplier<CompletableFuture<Void>> sendingBack(
            ConsumerPlan plan, GroupMember member, StoredMessage message, Throwable failure) {
        LOG.warn("Handler of group '{}' failed for message {}", plan.group(), message, failure);
        Duration delay = Failures.delay(plan.retry(), message.attempt(), failure);
        String reason = FailureText.of(member.name(), failure);
        return () -> member.sendBack(message, delay, plan.retry().attempts(), reason);
    }

    private static void reset(List<TopicConsumption> topics, Map<Partition, Long> offsets) {
        for (TopicConsumption topic : topics) {
            if (topic instanceof TopicReading reading) {
                reading.reset(offsets);
            }
        }
    }

    private static void changed(ConsumerPlan plan, GroupMember member, List<TopicConsumption> topics) {
        List<CompletableFuture<Void>> looking = new ArrayList<>();
        for (TopicConsumption topic : topics) {
            if (topic instanceof TopicReading reading && plan.mode() == MemberTerms.Mode.PARTITIONED) {
                looking.add(reading.look());
            }
        }
        MembershipListener listener = plan.options().membership().orElse(null);
        if (listener != null) {
            CompletableFuture<Void> unused = CompletableFuture.allOf(looking.toArray(CompletableFuture<?>[]::new))
                    .whenComplete((nothing, failure) -> listener.changed(member.members(), assigned(topics)));
        }
    }

    private static List<Partition> assigned(List<TopicConsumption> topics) {
        List<Partition> all = new ArrayList<>();
        for (TopicConsumption topic : topics) {
            if (topic instanceof TopicReading reading) {
                all.addAll(reading.partitions());
            }
        }
        all.removeIf(RetryTopic::has);
        return all;
    }
}
