package io.ternmq.runtime.consume;

import io.ternmq.engine.CallsInFlight;
import io.ternmq.engine.Engine;
import io.ternmq.engine.GroupMember;
import io.ternmq.engine.LeasedMessage;
import io.ternmq.protocol.receive.DeliveryMode;
import io.ternmq.protocol.receive.Ordering;
import java.time.Duration;
import java.time.Instant;
import java.util.AbstractList;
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
 *    └── when enough of the prefetch budget is free
 * </pre>
 * If fast handlers slow down or stall, the messages that were prefetched for them are released to other members.
 *
 * <p>While large receives drain a backlog, up to three are in flight, so that the server reads while the client
 * decodes. They are not long polls, so a consumer that stops at the end of a backlog need not wait for them.
 */
final class TopicLeasing implements TopicConsumption, Isolation.Participant {

    private static final Logger LOG = LoggerFactory.getLogger(TopicLeasing.class);

    /** The long-poll timeout of one receive. */
    private static final Duration WAIT = Duration.ofSeconds(20);

    /** The delay after a failed receive. */
    private static final Duration BACKOFF = Duration.ofSeconds(1);

    /** How long a consumer that stops during a backlog waits for the responses that are on their way. */
    private static final Duration STOP_WAIT = Duration.ofSeconds(1);

    /** How long a consumer that stops waits for its settlements. A dead letter takes several requests. */
    private static final long SETTLE_WAIT_MS = 5_000;

    /**
     * The maximum renewal interval for a member of a canary lane. Renewals also show that the member is alive while
     * its handlers are slow.
     */
    private static final Duration LANE_RENEWAL_MAX = Duration.ofSeconds(15);

    /** The number of large receives that the prefetch budget has room for, in flight or being handled. */
    private static final int RECEIVES_MAX = 3;

    private final Engine engine;
    private final GroupMember member;
    private final ConsumerPlan plan;
    private final TopicPlan topic;
    private final LeaseProcessor handlers;
    private final Workers<List<HeldMessage>> workers;
    private final PrefetchBudget budget;
    private final KeyRuns keyRuns;
    private final @Nullable BatchFiller filler;
    private final FailureLog failureLog;
    private final DelayedStarts delayedStarts = new DelayedStarts();
    private final Isolation isolation;
    private final OutageLog outageLog;
    private final int receiveMax;
    private final boolean isBulk;
    private final Duration leaseTime;
    private final CallsInFlight settlements = new CallsInFlight();
    private final Set<HeldBatch> hold = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();
    private final List<CompletableFuture<List<LeasedMessage>>> receives = new ArrayList<>(RECEIVES_MAX);

    /**
     * Another receive may start once at most this many messages are held. Handlers read it without the lock. Never
     * negative.
     */
    private volatile int receiveAtCount;

    /** Whether the last receive had a message to isolate. More are likely, and all but one would be released. */
    private volatile boolean receivesSingly;

    private volatile boolean hasWarnedOfFilling;
    private boolean drainsBacklog;
    private Engine.@Nullable Scheduled renewal;
    private boolean checksPace;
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
            Executor executor,
            Isolation isolation) {
        this.engine = engine;
        this.isolation = isolation;
        this.member = member;
        this.plan = plan;
        this.topic = topic;
        this.handlers = new LeaseProcessor(plan, topic, handlerInvoker, new FailureRules(engine, plan), () -> stopping);
        this.failureLog = handlerInvoker.failureLog();
        this.filler = topic.fillsBatches() ? new BatchFiller(engine, topic.size(), this::start) : null;
        // Limiting the workers needs a real-time timer. Only the remote engine receives in bulk, and it always has one.
        this.isBulk = member.receiveMax() > GroupMember.RECEIVE_MAX;
        this.workers = new Workers<>(
                executor, plan.concurrency(), engine::nanoTime, new Work(), isBulk ? engine::schedule : null);
        this.receiveMax = Math.max(member.receiveMax(), topic.countMax());
        this.keyRuns = new KeyRuns(topic.countMax());
        int adaptiveMax = Math.max(PrefetchBudget.ADAPTIVE_MAX, RECEIVES_MAX * member.receiveMax());
        this.budget =
                new PrefetchBudget(plan.concurrency() * topic.countMax(), topic.size(), adaptiveMax, engine.nanoTime());
        this.outageLog = new OutageLog(
                LOG, "Receiving messages from topic '" + topic.topic() + "' for group '" + plan.group() + "'");
        this.leaseTime = engine.renewable(plan.invisible());
    }

    @Override
    public synchronized void resume() {
        paused = false;
        if (renewal == null && !stopping) {
            isolation.add(this);
            renewLater();
        }
        receive();
    }

    @Override
    public void pause() {
        cancelReceive(true);
        if (filler != null) { // no more messages will come to fill the batch
            release(filler.drain());
        }
    }

    @Override
    public CompletableFuture<Void> stop() {
        boolean expectsMessages;
        synchronized (this) {
            stopping = true;
            expectsMessages = drainsBacklog && !receives.isEmpty();
            endIfStopping();
        }
        if (expectsMessages) {
            // Wait briefly for the messages in transit, so that they can be released. Otherwise they would stay
            // invisible until their leases expire.
            engine.schedule(STOP_WAIT, () -> cancelReceive(true));
        } else {
            cancelReceive(true);
        }
        isolation.onStopping(this);
        releasePrefetched();
        return stopped.whenComplete((nothing, failure) -> stopRenewing())
                .thenCompose(nothing -> settlements.ended(SETTLE_WAIT_MS));
    }

    private void cancelReceive(boolean nowPaused) {
        List<CompletableFuture<List<LeasedMessage>>> open;
        synchronized (this) {
            paused = nowPaused;
            open = List.copyOf(receives);
        }
        open.forEach(receiving -> receiving.complete(List.of()));
    }

    private void receive() {
        if (budget.count() <= receiveAtCount) {
            receiveNow();
        }
    }

    /**
     * Returns a threshold: another receive may start if at most this many messages are held. Negative if no receive may
     * start.
     */
    private int dueAtCount() {
        if (receives.isEmpty()) {
            return budget.refillCount();
        }
        // A concurrent receive may overtake an earlier one, so it is allowed only if handlers run concurrently anyway.
        boolean mayOverlap = receives.size() < RECEIVES_MAX && drainsBacklog && plan.concurrency() > 1;
        return mayOverlap ? budget.limit() - (receives.size() + 1) * receiveMax : -1;
    }

    private boolean mayReceive() {
        return !paused
                && !stopping
                && !backingOff
                && isolation.mayReceive(this)
                && !workers.isShutdown()
                && !handlers.areAllOverdue();
    }

    private synchronized void receiveNow() {
        if (!mayReceive() || budget.count() > dueAtCount()) {
            return;
        }
        int count =
                Math.min(budget.available(engine.nanoTime()), receivesSingly || isolation.isActive() ? 1 : receiveMax);
        if (budget.hasRates() && topic.countMax() > 1) {
            count = Math.min(count, freeBatchHandlers() * topic.countMax());
        }
        if (count == 0 || budget.count() > dueAtCount()) { // available() may have just lowered the limit
            receiveAtCount = Math.max(0, dueAtCount());
            return;
        }
        startReceive(count);
    }

    /** The budget counts messages, but a small batch occupies a whole handler. */
    private int freeBatchHandlers() {
        int callCount = hold.stream()
                .mapToInt(batch -> batch.callCount(topic.countMax()))
                .sum();
        return Math.max(0, plan.concurrency() - callCount);
    }

    @Override
    public synchronized boolean receiveOne() {
        boolean hasMemory = budget.hasBytesLeft();
        if (hasMemory && mayReceive() && receives.isEmpty()) {
            startReceive(1);
        }
        return hasMemory;
    }

    private void startReceive(int count) {
        Duration wait = drainsBacklog ? Duration.ZERO : engine.renewable(WAIT);
        CompletableFuture<List<LeasedMessage>> open = member.receive(new GroupMember.LeaseRequest(
                topic.topic(), count, leaseTime, wait, plan.retry().attempts(), perKeyMax()));
        receives.add(open);
        receiveAtCount = Math.max(0, dueAtCount());
        CompletableFuture<List<LeasedMessage>> _ =
                open.whenComplete((leases, failure) -> onReceived(open, count, leases, failure));
    }

    private int perKeyMax() {
        if (plan.ordering() == Ordering.NONE) {
            return 0;
        }
        return budget.hasBytesLeft() ? keyRuns.lengthMax(budget.isFair()) : topic.countMax();
    }

    private void onReceived(
            CompletableFuture<List<LeasedMessage>> open,
            int requested,
            @Nullable List<LeasedMessage> leases,
            @Nullable Throwable failure) {
        if (leases == null) {
            ended(open, 0, 0);
            backOff(failure == null ? new IllegalStateException("no response") : failure);
            return;
        }
        outageLog.recovered();
        if (leases.isEmpty()) {
            ended(open, 0, 0);
        } else {
            DeliveryMode mode = modeOf(leases);
            HeldBatch batch = new HeldBatch(engine, member, leases, mode, settlements, failureLog);
            budget.onReceived(requested, leases.size(), mode.isFair());
            budget.setHasRates(mode.hasRates());
            if (mode.isFair()) {
                budget.limitPerKey(batch.fairKeyCount(), plan.concurrency(), keyRuns.messageNs());
            }
            hold.add(batch);
            ended(open, leases.size(), batch.contentBytes());
            dispatch(batch.messages());
            checkPaceLater();
        }
        receive();
    }

    private DeliveryMode modeOf(List<LeasedMessage> leases) {
        DeliveryMode mode = member.deliveryMode(topic.topic());
        if (plan.ordering() == Ordering.ALL) {
            return mode.with(Ordering.ALL);
        }
        boolean hasNoKeys = mode.ordering() == Ordering.KEYS
                && leases.stream().allMatch(each -> each.message().orderingKey().isEmpty());
        return hasNoKeys ? mode.with(Ordering.NONE) : mode;
    }

    private void dispatch(List<HeldMessage> messages) {
        HeldMessage suspect = messages.get(0).batch().followsExpiredLease() ? firstToIsolate(messages) : null;
        receivesSingly = suspect != null;
        if (suspect != null || isolation.isActive()) {
            release(List.of(stopping ? messages : isolation.onReceived(this, messages, suspect)));
        } else {
            handle(messages);
        }
    }

    @Override
    public void handle(List<HeldMessage> messages) {
        start(filler != null && mayFill(messages) ? filler.add(messages) : pieces(messages));
    }

    /**
     * An ordered call has only one key, and a concurrency limit may admit too few messages. Those of a rate limit would
     * start in a burst.
     */
    private boolean mayFill(List<HeldMessage> messages) {
        DeliveryMode mode = messages.get(0).batch().mode();
        boolean mayFill = mode.ordering() != Ordering.ALL && !mode.hasRates() && !mode.limitsConcurrency();
        if (!mayFill && !hasWarnedOfFilling) {
            hasWarnedOfFilling = true;
            LOG.warn(
                    "Batches of topic '{}' do not wait to be filled, because group '{}' is ordered or limits its fair keys",
                    topic.topic(),
                    plan.group());
        }
        return mayFill;
    }

    private void start(List<List<HeldMessage>> pieces) {
        if (!pieces.isEmpty()) {
            workers.add(pieces);
        }
        // these messages arrived while the queued ones were being released
        if (stopping || isolation.isActive()) {
            releasePrefetched();
        }
    }

    private @Nullable HeldMessage firstToIsolate(List<HeldMessage> messages) {
        int attemptsMax = plan.retry().attempts();
        for (int i = 0; i < messages.size(); i++) {
            if (messages.get(i).needsIsolation(attemptsMax)) {
                return messages.get(i).isOrdered() ? firstOfRun(messages, messages.get(i)) : messages.get(i);
            }
        }
        return null;
    }

    private HeldMessage firstOfRun(List<HeldMessage> messages, HeldMessage message) {
        return runs(messages).stream()
                .filter(run -> run.contains(message))
                .findFirst()
                .orElseThrow()
                .get(0);
    }

    @Override
    public void releasePrefetched() {
        release(workers.drain());
        if (filler != null) {
            release(filler.drain());
        }
    }

    @Override
    public boolean flush() {
        if (filler != null) {
            start(filler.drain());
        }
        return !budget.isEmpty();
    }

    @Override
    public void handleAlone(HeldMessage suspect) {
        workers.add(List.of(List.of(suspect)));
    }

    @Override
    public int heldCount() {
        return budget.count();
    }

    @Override
    public CompletableFuture<Void> quiesce() {
        return member.quiesce();
    }

    @Override
    public void receiveAgain() {
        receiveNow();
    }

    private synchronized void checkPaceLater() {
        if (!checksPace && !stopping && budget.isAboveMinimum()) {
            checksPace = true;
            budget.startCheck(engine.nanoTime());
            engine.schedule(PrefetchBudget.CHECK_INTERVAL, this::checkPace);
        }
    }

    private void checkPace() {
        int surplus = member.releasesFreely() ? budget.surplus(engine.nanoTime()) : 0;
        if (surplus > 0) {
            releaseNewest(surplus);
        }
        synchronized (this) {
            checksPace = false;
            checkPaceLater();
        }
    }

    /** Releases about {@code count} of the newest messages that are waiting for a handler. */
    private void releaseNewest(int count) {
        List<List<HeldMessage>> queued = workers.drain();
        int kept = queued.size();
        for (int left = count; kept > 0 && left > 0; kept--) {
            left -= queued.get(kept - 1).size();
        }
        workers.add(List.copyOf(queued.subList(0, kept)));
        release(queued.subList(kept, queued.size()));
        if (stopping) { // a concurrent stop() may have missed the messages that were just requeued
            releasePrefetched();
        }
    }

    @SuppressWarnings("CollectionUndefinedEquality") // futures are compared by identity
    private synchronized void ended(CompletableFuture<List<LeasedMessage>> open, int count, long contentBytes) {
        budget.add(count, contentBytes);
        drainsBacklog = isBulk && count > GroupMember.RECEIVE_MAX;
        receives.remove(open);
        receiveAtCount = Math.max(0, dueAtCount());
        endIfStopping();
    }

    /**
     * Splits messages into pieces, the work items of the workers. Normally a piece is one handler call. The messages
     * of an ordering key stay in one piece, which a single worker handles sequentially.
     */
    private List<List<HeldMessage>> pieces(List<HeldMessage> messages) {
        int countMax = topic.countMax();
        Ordering ordering = messages.isEmpty()
                ? Ordering.NONE
                : messages.get(0).batch().mode().ordering();
        if (ordering != Ordering.NONE) {
            return ordering == Ordering.KEYS
                    ? KeyRuns.pieces(messages, HeldMessage::message, ordering, countMax)
                    : runs(messages);
        }
        int pieceCount = (messages.size() + countMax - 1) / countMax;
        return new AbstractList<>() { // a view, so that each piece is created by the worker that handles it
            @Override
            public List<HeldMessage> get(int index) {
                return countMax == 1
                        ? List.of(messages.get(index))
                        : messages.subList(index * countMax, Math.min(messages.size(), (index + 1) * countMax));
            }

            @Override
            public int size() {
                return pieceCount;
            }
        };
    }

    private List<List<HeldMessage>> runs(List<HeldMessage> messages) {
        Ordering ordering = messages.get(0).batch().mode().ordering();
        return ordering == Ordering.KEYS || member.ordersByKey()
                ? KeyRuns.split(messages, HeldMessage::message, ordering)
                : List.of(messages);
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
            piece.forEach(isolation::release);
            untrack(piece);
            budget.removeUnhandled(piece.size());
            onRemoved(budget.count());
        }
    }

    private void untrack(List<HeldMessage> messages) {
        for (int i = 0; i < messages.size(); i++) {
            isolation.onFinished(messages.get(i));
            HeldBatch batch = messages.get(i).batch();
            if (batch.finish(messages.get(i))) {
                budget.removeBytes(batch.dropFinished());
                if (batch.isFinished()) {
                    hold.remove(batch);
                }
            }
        }
    }

    private void onRemoved(int heldCount) {
        isolation.advance();
        if (heldCount <= receiveAtCount) {
            endIfStopping();
            receiveNow();
        }
    }

    private synchronized void endIfStopping() {
        if (stopping && budget.isEmpty() && receives.isEmpty()) {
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
                if (workers.isShutdown() || handlers.areAllOverdue()) { // no handler will take the queued messages
                    releasePrefetched();
                }
                Instant fresh = engine.clock().instant().plus(leaseTime).minus(after);
                LeaseRenewals.start(
                        hold.stream()
                                .flatMap(batch -> batch.messages().stream())
                                .filter(message -> message.endsBefore(fresh))
                                .toList(),
                        leaseTime);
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
        isolation.remove(this);
        if (renewal != null) {
            renewal.cancel();
        }
    }

    private final class Work implements Workers.Work<List<HeldMessage>> {

        @Override
        public void run(List<HeldMessage> piece) {
            List<HeldMessage> messages = piece.get(0).batch().mode().hasRates() ? withinRates(piece) : piece;
            if (messages.isEmpty()) {
                return;
            }
            int counted = Math.min(messages.size(), topic.countMax());
            Runnable ended = engine.handling();
            try {
                if (messages.get(0).batch().isOrdered() || budget.isFair()) { // both need the time that a message takes
                    handleRun(messages, counted);
                } else {
                    var _ = handlers.handle(messages);
                }
            } finally {
                ended.run();
                untrack(messages);
                onRemoved(budget.remove(counted));
            }
        }

        /** Releases the messages that may no longer start, and returns the others. */
        private List<HeldMessage> withinRates(List<HeldMessage> piece) {
            long nowNs = engine.nanoTime();
            if (!DelayedStarts.isDelayed(piece.get(0), nowNs)) {
                return piece;
            }
            List<HeldMessage> starting = new ArrayList<>();
            List<HeldMessage> released = new ArrayList<>();
            for (HeldMessage each : piece) {
                boolean mayStart = (released.isEmpty() || !each.isOrdered()) && delayedStarts.tryStart(each, nowNs);
                (mayStart ? starting : released).add(each);
            }
            release(List.of(released));
            return starting;
        }

        /** Only one batch of a started run counts against the budget, so that a slow key keeps no other key waiting. */
        private void handleRun(List<HeldMessage> run, int counted) {
            if (run.size() > counted) {
                onRemoved(budget.remove(run.size() - counted));
            }
            long startNs = engine.nanoTime();
            int count = handlers.handle(run);
            keyRuns.onHandled(count, engine.nanoTime() - startNs);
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
