package io.ternmq.runtime.consume;

import io.ternmq.Lag;
import io.ternmq.Subscription;
import io.ternmq.engine.Engine;
import io.ternmq.engine.Futures;
import io.ternmq.engine.GroupMember;
import io.ternmq.engine.MemberOptions;
import io.ternmq.runtime.message.Awaiting;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A running consumer: one member of a group. */
final class EngineSubscription implements Subscription {

    private static final Logger LOG = LoggerFactory.getLogger(EngineSubscription.class);

    private final Engine engine;
    private final ConsumerPlan plan;
    private final GroupMember member;
    private final HandlerInvoker invoker;
    private final List<? extends TopicConsumption> topics;
    private final Consumer<EngineSubscription> whenClosed;
    private final AtomicBoolean hasLeft = new AtomicBoolean();
    private @Nullable CompletableFuture<Void> stopping;
    private volatile boolean paused;

    /** @param whenClosed releases the consumer's resources */
    EngineSubscription(
            Engine engine,
            ConsumerPlan plan,
            GroupMember member,
            HandlerInvoker invoker,
            List<? extends TopicConsumption> topics,
            Consumer<EngineSubscription> whenClosed) {
        this.engine = engine;
        this.plan = plan;
        this.member = member;
        this.invoker = invoker;
        this.topics = topics;
        this.whenClosed = whenClosed;
    }

    @Override
    public String group() {
        return plan.group();
    }

    @Override
    public Set<String> topics() {
        return plan.topicNames();
    }

    @Override
    public void pause() {
        paused = true;
        topics.forEach(TopicConsumption::pause);
        member.setPaused(true);
    }

    @Override
    public void resume() {
        paused = false;
        member.setPaused(false);
        topics.forEach(TopicConsumption::resume);
    }

    @Override
    public boolean isPaused() {
        return paused;
    }

    /** See {@link TopicConsumption#flush}. */
    boolean flush() {
        return topics.stream().map(TopicConsumption::flush).reduce(false, Boolean::logicalOr);
    }

    @Override
    public Lag lag() {
        return plan.mode() == MemberOptions.Mode.BROADCAST ? localLag() : lag(engine, plan);
    }

    /** Returns the group's total lag over all topics of the plan. */
    static Lag lag(Engine engine, ConsumerPlan plan) {
        Lag sum = Lag.NONE;
        for (TopicPlan topic : plan.topics()) {
            sum = sum.plus(Awaiting.get(engine.lag(plan.group(), topic.topic())));
        }
        return sum;
    }

    private Lag localLag() {
        return TopicReading.among(topics).stream().map(TopicReading::lag).reduce(Lag.NONE, Lag::plus);
    }

    @Override
    public void close() {
        close(plan.options().closeTimeout());
    }

    @Override
    public boolean close(Duration timeout) {
        CompletableFuture<Boolean> ending = beginShutdown(timeout);
        if (isInHandler()) { // a handler cannot wait for itself
            JvmKeepAlive.start("ternmq-close", () -> leave(ending));
            return false;
        }
        return leave(ending);
    }

    /**
     * Stops receiving. The future tells whether the handlers finished within the close timeout; pass it to
     * {@link #leave}.
     */
    CompletableFuture<Boolean> beginShutdown() {
        return beginShutdown(plan.options().closeTimeout());
    }

    private CompletableFuture<Boolean> beginShutdown(Duration timeout) {
        return stopped()
                .handle((nothing, failure) -> {
                    if (failure != null) {
                        LOG.warn("Failed to commit the offsets of group '{}'", plan.group(), Awaiting.cause(failure));
                    }
                    return true;
                })
                .completeOnTimeout(false, Awaiting.nanos(timeout), TimeUnit.NANOSECONDS);
    }

    boolean isInHandler() {
        return invoker.isInHandler();
    }

    /** Waits for the handlers, and leaves the group. Returns whether all handlers have finished. Not for a handler. */
    boolean leave(CompletableFuture<Boolean> ending) {
        boolean ended = awaitShutdown(ending);
        if (!ended) {
            LOG.warn("Leaving group '{}' while handlers are still running", plan.group());
            topics.forEach(TopicConsumption::abandon);
        }
        if (!hasLeft.getAndSet(true)) {
            member.close();
            invoker.failureLog().close();
            whenClosed.accept(this);
        }
        return ended;
    }

    /** Idempotent: all callers get the same future. */
    private synchronized CompletableFuture<Void> stopped() {
        if (stopping == null) {
            stopping = Futures.all(topics.stream().map(TopicConsumption::stop));
        }
        return stopping;
    }

    private static boolean awaitShutdown(CompletableFuture<Boolean> ending) {
        try {
            return ending.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException("the shutdown future failed unexpectedly", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
