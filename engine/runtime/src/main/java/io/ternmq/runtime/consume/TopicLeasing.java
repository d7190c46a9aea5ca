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
    private static final Duration REST = Duration.ofSeconds(1);

    /**
     * The maximum renewal interval in a lane. Renewals also show that the lane member is alive while its handlers are
     * slow.
     */
    private static final Duration RENEWED_IN_LANE = Duration.ofSeconds(15);

    private final Engine engine;
    private final GroupMember member;
    private final ConsumerPlan plan;
    private final TopicPlan topic;
    private final LeasedHandling handlers;
    private final Workers<List<HeldMessage>> workers;
    private final HeldBudget budget;
    private final Outage outage;
    private final int takenMax;
    private final Duration leaseTime;
    private final Set<HeldBatch> held = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();
    private volatile @Nullable CompletableFuture<List<LeasedMessage>> taking;
    private Engine.@Nullable Scheduled renewal;
    private boolean resting;
    private boolean paused = true;
    private volatile boolean stopping;
    private boolean abandoned;

    TopicLeasing(
            Engine engine,
            GroupMember member,
            ConsumerPlan plan,
            TopicPlan topic,
            Handling handling,
            Executor executor) {
        this.engine = engine;
        this.member = member;
        this.plan = plan;
        this.topic = topic;
        this.handlers = new LeasedHandling(plan, topic, handling, () -> stopping);
        this.workers = new Workers<>(executor, plan.concurrency(), engine::nanoTime, new Work());
        this.budget = new HeldBudget(plan.concurrency() * topic.countMax(), !plan.ordered(), engine.nanoTime());
        this.outage = new Outage(LOG, "Receiving messages from topic '" + topic.topic() + "' for group '" + plan.group() + "'");
        this.leaseTime = engine.renewable(plan.invisible());
        this.takenMax = plan.ordered() ? TopicPlan.COUNT_MAX : GroupMember.TAKE_MAX;
    }

    @Override
    public synchronized void resume() {
        paused = false;
        if (renewal == null && !stopping) {
            renewLater();
        }
        take();
    }

    @Override
    public void pause() {
        cancelTaking(true);
    }

    @Override
    public CompletableFuture<Void> stop() {
        synchronized (this) {
            stopping = true;
            if (budget.isEmpty()) {
                stopped.complete(null);
            }
        }
        cancelTaking(true);
        giveBack(workers.takeBack());
        return stopped.whenComplete((nothing, failure) -> stopRenewing());
    }

    private void cancelTaking(boolean nowPaused) {
        CompletableFuture<List<LeasedMessage>> open;
        synchronized (this) {
            paused = nowPaused;
            open = taking;
        }
        if (open != null) {
            open.complete(List.of());
        }
    }

    private void take() {
        if (taking == null && budget.isHalfFree()) {
            takeNow();
        }
    }

    private synchronized void takeNow() {
        if (paused || stopping || resting || taking != null || workers.areDismissed()) {
            return;
        }
        int count = Math.min(budget.room(engine.nanoTime()), takenMax);
        if (count == 0) {
            return;
        }
        CompletableFuture<List<LeasedMessage>> open =
                member.take(new GroupMember.TakeRequest(topic.topic(), count, leaseTime, engine.renewable(WAIT)));
        taking = open;
        CompletableFuture<List<LeasedMessage>> unused = open.whenComplete(this::taken);
    }

    private void taken(@Nullable List<LeasedMessage> leases, @Nullable Throwable failure) {
        if (leases == null) {
            taking = null;
            rest(failure == null ? new IllegalStateException("no response") : failure);
            return;
        }
        outage.isOver();
        if (leases.isEmpty()) {
            taking = null;
        } else {
            workers.add(pieces(held(leases).messages()));
            if (stopping) { // arrived while stop() was releasing the queued messages
                giveBack(workers.takeBack());
            }
        }
        take();
    }

    private HeldBatch held(List<LeasedMessage> leases) {
        HeldBatch batch = new HeldBatch(engine, member, leases);
        held.add(batch);
        synchronized (this) {
            taking = null;
            budget.add(leases.size(), batch.bodyBytes());
        }
        return batch;
    }

    /**
     * Splits messages into handler calls. Ordered messages stay in one piece, which a single worker handles
     * sequentially.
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

    private void rest(Throwable failure) {
        synchronized (this) {
            if (stopping) {
                return;
            }
            resting = true;
        }
        outage.failed(failure, REST);
        engine.schedule(REST, () -> {
            synchronized (this) {
                resting = false;
            }
            take();
        });
    }

    private void giveBack(List<List<HeldMessage>> pieces) {
        for (List<HeldMessage> piece : pieces) {
            piece.forEach(HeldMessage::notBegun);
            letGo(piece);
        }
    }

    private void letGo(List<HeldMessage> messages) {
        for (HeldMessage message : messages) {
            HeldBatch batch = message.batch();
            if (batch.letGo()) {
                held.remove(batch);
                budget.removeBytes(batch.bodyBytes());
            }
        }
        if (budget.remove(messages.size()) == 0) {
            endIfStopping();
        }
        take();
    }

    private synchronized void endIfStopping() {
        if (stopping && budget.isEmpty()) {
            stopped.complete(null);
        }
    }

    private Duration renewedAfter() {
        Duration third = plan.invisible().dividedBy(3);
        boolean isEarlier = plan.options().lane().isPresent() && third.compareTo(RENEWED_IN_LANE) > 0;
        return isEarlier ? RENEWED_IN_LANE : third;
    }

    private synchronized void renewLater() {
        Duration after = renewedAfter();
        renewal = engine.schedule(after.dividedBy(2), () -> {
            try {
                if (workers.areDismissed()) { // an executor that was shut down drops its queued tasks
                    giveBack(workers.takeBack());
                }
                Instant now = engine.clock().instant();
                held.forEach(batch -> batch.messages().forEach(message -> message.renew(leaseTime, after, now)));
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
        held.forEach(batch -> batch.messages().forEach(message -> message.abandon(plan.invisible(), now)));
    }

    private synchronized void stopRenewing() {
        if (renewal != null) {
            renewal.cancel();
        }
    }

    private final class Work implements Workers.Work<List<HeldMessage>> {

        @Override
        public void begin(List<HeldMessage> messages) {
            Runnable ended = engine.handling();
            try {
                handlers.handle(messages);
            } finally {
                ended.run();
                letGo(messages);
            }
        }

        @Override
        public void refused(List<List<HeldMessage>> pieces, RejectedExecutionException why) {
            if (workers.areDismissed()) {
                LOG.warn(
                        "The executor of group '{}' was shut down; messages of topic '{}' are left to other members",
                        plan.group(),
                        topic.topic());
            } else {
                rest(why);
            }
            giveBack(pieces);
        }
    }
}
