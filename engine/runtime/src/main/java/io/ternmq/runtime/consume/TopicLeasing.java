package io.ternmq.runtime.consume;

import io.ternmq.engine.Engine;
import io.ternmq.engine.GroupMember;
import io.ternmq.engine.LeasedMessage;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Leases messages of one topic up to the prefetch budget, dispatches them to handlers and renews the leases.
 * Thread-safe.
 * <pre>
 *   receive ─► held ──► handler ─┬─ returns ──► acknowledged
 *    ▲          │                └─ throws ───► retried or dead-lettered
 *    │          └─ renewed after a third of the lease, or after 15 s in a lane
 *    └── when half of the prefetch budget is free
 * </pre>
 */
final class TopicLeasing implements TopicConsumption {

    private static final Logger LOG = LoggerFactory.getLogger(TopicLeasing.class);

    /** The long-poll timeout of one receive. */
    private static final Duration WAIT = Duration.ofSeconds(20);

    /** The delay after a failed receive. */
    private static final Duration BACKOFF = Duration.ofSeconds(1);

    /**
     * The maximum renewal interval for a member of a canary lane. Renewals also show that the member is alive while
     * its handlers are slow.
     */
    private static final Duration LANE_RENEWAL_MAX = Duration.ofSeconds(15);

    private final Engine engine;
    private final GroupMember member;
    private final ConsumerPlan plan;
    private final TopicPlan topic;
    private final LeaseProcessor handlers;
    private final Workers<List<HeldMessage>> workers;
    private final PrefetchBudget budget;
    private final OutageLog outageLog;
    private final int receiveMax;
    private final Duration leaseTime;
    private final Set<HeldBatch> hold = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();
    private volatile @Nullable CompletableFuture<List<LeasedMessage>> receiving;
    private Engine.@Nullable Scheduled renewal;
    private boolean backingOff;
    private boolean paused = true;
    private volatile boolean stopping;
    private boolean abandoned;

    TopicLeasing(
            Engine engine,
            GroupMember member,
            ConsumerPlan plan,
            TopicPlan topic,
            HandlerInvoker handlerInvoker,
            Executor executor) {
        this.engine = engine;
        this.member = member;
        this.plan = plan;
        this.topic = topic;
        this.handlers = new LeaseProcessor(plan, topic, handlerInvoker, () -> stopping);
        this.workers = new Workers<>(executor, plan.concurrency(), engine::nanoTime, new Work());
        this.budget = new PrefetchBudget(plan.concurrency() * topic.countMax(), !plan.ordered(), engine.nanoTime());
        this.outageLog = new OutageLog(
                LOG, "Receiving messages from topic '" + topic.topic() + "' for group '" + plan.group() + "'");
        this.leaseTime = engine.renewable(plan.invisible());
        this.receiveMax = plan.ordered() ? TopicPlan.COUNT_MAX : GroupMember.RECEIVE_MAX;
    }

    @Override
    public synchronized void resume() {
        paused = false;
        if (renewal == null && !stopping) {
            renewLater();
        }
        receive();
    }

    @Override
    public void pause() {
        cancelReceive(true);
    }

    @Override
    public CompletableFuture<Void> stop() {
        synchronized (this) {
            stopping = true;
            if (budget.isEmpty()) {
                stopped.complete(null);
            }
        }
        cancelReceive(true);
        release(workers.drain());
        return stopped.whenComplete((nothing, failure) -> stopRenewing());
    }

    private void cancelReceive(boolean nowPaused) {
        CompletableFuture<List<LeasedMessage>> open;
        synchronized (this) {
            paused = nowPaused;
            open = receiving;
        }
        if (open != null) {
            open.complete(List.of());
        }
    }

    private void receive() {
        if (receiving == null && budget.isHalfFree()) {
            receiveNow();
        }
    }

    private synchronized void receiveNow() {
        if (paused || stopping || backingOff || receiving != null || workers.isShutdown()) {
            return;
        }
        int count = Math.min(budget.available(engine.nanoTime()), receiveMax);
        if (count == 0) {
            return;
        }
        CompletableFuture<List<LeasedMessage>> open =
                member.receive(new GroupMember.LeaseRequest(topic.topic(), count, leaseTime, engine.renewable(WAIT)));
        receiving = open;
        CompletableFuture<List<LeasedMessage>> unused = open.whenComplete(this::onReceived);
    }

    private void onReceived(@Nullable List<LeasedMessage> leases, @Nullable Throwable failure) {
        if (leases == null) {
            receiving = null;
            backOff(failure == null ? new IllegalStateException("no response") : failure);
            return;
        }
        outageLog.recovered();
        if (leases.isEmpty()) {
            receiving = null;
        } else {
            workers.add(pieces(hold(leases).messages()));
            if (stopping) { // these messages arrived while stop() was releasing the queued messages
                release(workers.drain());
            }
        }
        receive();
    }

    private HeldBatch hold(List<LeasedMessage> leases) {
        HeldBatch batch = new HeldBatch(engine, member, leases);
        hold.add(batch);
        synchronized (this) {
            receiving = null;
            budget.add(leases.size(), batch.bodyBytes());
        }
        return batch;
    }

    /**
     * Splits messages into pieces, the work items of the workers. Normally a piece is one handler call. Ordered
     * messages all stay in one piece, which a single worker handles sequentially.
     */
    private List<List<HeldMessage>> pieces(List<HeldMessage> messages) {
        if (plan.ordered()) {
            return List.of(messages);
        }
        List<List<HeldMessage>> pieces = new ArrayList<>(messages.size() / topic.countMax() + 1);
        for (int from = 0; from < messages.size(); from += topic.countMax()) {
            int end = Math.min(messages.size(), from + topic.countMax());
            pieces.add(topic.countMax() == 1 ? List.of(messages.get(from)) : messages.subList(from, end));
        }
        return pieces;
    }

    private void backOff(Throwable failure) {
        synchronized (this) {
            if (stopping) {
                return;
            }
            backingOff = true;
        }
        outageLog.failed(failure, BACKOFF);
        engine.schedule(BACKOFF, () -> {
            synchronized (this) {
                backingOff = false;
            }
            receive();
        });
    }

    private void release(List<List<HeldMessage>> pieces) {
        for (List<HeldMessage> piece : pieces) {
            piece.forEach(HeldMessage::release);
            untrack(piece);
        }
    }

    private void untrack(List<HeldMessage> messages) {
        for (HeldMessage message : messages) {
            HeldBatch batch = message.batch();
            if (batch.release()) {
                hold.remove(batch);
                budget.removeBytes(batch.bodyBytes());
            }
        }
        if (budget.remove(messages.size()) == 0) {
            endIfStopping();
        }
        receive();
    }

    private synchronized void endIfStopping() {
        if (stopping && budget.isEmpty()) {
            stopped.complete(null);
        }
    }

    private Duration renewalInterval() {
        Duration third = plan.invisible().dividedBy(3);
        boolean isEarlier = plan.options().lane().isPresent() && third.compareTo(LANE_RENEWAL_MAX) > 0;
        return isEarlier ? LANE_RENEWAL_MAX : third;
    }

    private synchronized void renewLater() {
        Duration after = renewalInterval();
        renewal = engine.schedule(after.dividedBy(2), () -> {
            try {
                if (workers.isShutdown()) { // an executor that was shut down drops its queued tasks
                    release(workers.drain());
                }
                Instant now = engine.clock().instant();
                hold.forEach(batch -> batch.messages().forEach(message -> message.renew(leaseTime, after, now)));
            } catch (RuntimeException e) {
                LOG.warn("Failed to renew the leases of group '{}', retrying", plan.group(), e);
            } finally {
                renewUnlessStopped();
            }
        });
    }

    private synchronized void renewUnlessStopped() {
        if (!stopped.isDone() && !abandoned) {
            renewLater();
        }
    }

    @Override
    public void abandon() {
        synchronized (this) {
            abandoned = true;
            stopRenewing();
        }
        Instant now = engine.clock().instant();
        hold.forEach(batch -> batch.messages().forEach(message -> message.abandon(plan.invisible(), now)));
    }

    private synchronized void stopRenewing() {
        if (renewal != null) {
            renewal.cancel();
        }
    }

    private final class Work implements Workers.Work<List<HeldMessage>> {

        @Override
        public void run(List<HeldMessage> messages) {
            Runnable ended = engine.handling();
            try {
                handlers.handle(messages);
            } finally {
                ended.run();
                untrack(messages);
            }
        }

        @Override
        public void onRejected(List<List<HeldMessage>> pieces, RejectedExecutionException cause) {
            if (workers.isShutdown()) {
                LOG.warn(
                        "The executor of group '{}' was shut down; messages of topic '{}' are left to other members",
                        plan.group(),
                        topic.topic());
            } else {
                backOff(cause);
            }
            release(pieces);
        }
    }
}
