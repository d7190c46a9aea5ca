package io.ternmq.runtime.consume;

import io.ternmq.RetryLaterException;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.message.MessageExpiry;
import io.ternmq.protocol.receive.LeaseExpiry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the handler for the leased messages of one topic, and settles each lease according to the outcome. Thread-safe.
 */
final class LeaseProcessor {

    private static final Logger LOG = LoggerFactory.getLogger(LeaseProcessor.class);

    /** How long the next message of a key waits until a dead letter is stored. It is then released instead. */
    private static final long DEAD_LETTER_WAIT_MS = 10_000;

    private final ConsumerPlan plan;
    private final TopicPlan topic;
    private final HandlerInvoker handlerInvoker;
    private final FailureRules rules;
    private final BooleanSupplier stopping;
    private final AtomicInteger overdueCount = new AtomicInteger();

    /** @param stopping returns true once no new handler call may start */
    LeaseProcessor(
            ConsumerPlan plan,
            TopicPlan topic,
            HandlerInvoker handlerInvoker,
            FailureRules rules,
            BooleanSupplier stopping) {
        this.rules = rules;
        this.plan = plan;
        this.topic = topic;
        this.handlerInvoker = handlerInvoker;
        this.stopping = stopping;
    }

    /**
     * Handles one worker's messages and settles all their leases. If they take several calls, they share an
     * ordering key, so once a message fails, the messages after it are released unhandled.
     *
     * @return how many were passed to the handler
     */
    int handle(List<HeldMessage> messages) {
        int next = 0;
        try {
            boolean proceed = true;
            while (next < messages.size()
                    && proceed
                    && !stopping.getAsBoolean()
                    && !messages.get(next).isExpired()) {
                int end = Math.min(messages.size(), next + topic.countMax());
                // Stop after an interrupt, so that the interrupt does not affect the next message.
                proceed = handleNow(end - next == messages.size() ? messages : messages.subList(next, end), messages)
                        && !Thread.currentThread().isInterrupted();
                next = end;
            }
            return next;
        } finally {
            for (; next < messages.size(); next++) {
                messages.get(next).release();
            }
        }
    }

    /**
     * A handler that is blocked in I/O ignores its interrupt. Usually its leases may then expire, so that another
     * handler gets the messages. But only the lease keeps the key's later messages from overtaking this handler, and
     * counts it against a fair key's concurrency limit. Such leases are renewed until the handler returns.
     */
    private void onTimeout(List<HeldMessage> messages) {
        boolean isFair = messages.get(0).batch().mode().isFair();
        overdueCount.incrementAndGet();
        messages.forEach(message -> message.setOverdue(isFair || message.isOrdered()));
    }

    /** Returns whether all handlers have timed out, and none has returned. */
    boolean areAllOverdue() {
        return overdueCount.get() >= plan.concurrency();
    }

    /** Dead-letters the messages that have expired while they waited for a handler, and returns the others. */
    private List<HeldMessage> withoutExpired(List<HeldMessage> messages) {
        List<HeldMessage> live = new ArrayList<>(messages.size());
        for (HeldMessage each : messages) {
            if (each.message().hasExpired(topic.topic(), each.batch().engine().queueClock())) {
                each.deadLetter(MessageExpiry.FAILURE);
            } else {
                live.add(each);
            }
        }
        return live;
    }

    /**
     * Makes one call of the handler, and returns whether the following messages may be handled.
     *
     * @param piece all messages of this worker
     */
    private boolean handleNow(List<HeldMessage> leased, List<HeldMessage> piece) {
        List<HeldMessage> messages = mayExpire(leased) ? withoutExpired(leased) : leased;
        if (messages.isEmpty()) {
            return true;
        }
        HeldMessage first = messages.get(0);
        if (messages.size() == 1 && first.isExhaustedByExpiry(plan.retry().attempts())) {
            LOG.warn("Dead-lettering message {} (group '{}'): {}", first.message(), plan.group(), LeaseExpiry.FAILURE);
            first.deadLetter(LeaseExpiry.FAILURE);
            return false;
        }
        List<StoredMessage> stored = messages.size() == 1
                ? List.of(messages.get(0).message())
                : messages.stream().map(HeldMessage::message).toList();
        try {
            handlerInvoker.handle(
                    topic.handler(),
                    stored,
                    plan.options().handlerTimeout().isEmpty() ? () -> {} : () -> onTimeout(piece));
        } catch (Throwable failure) { // any exception or error from the application nacks its messages
            if (first.isOverdue()) {
                overdueCount.decrementAndGet();
                piece.forEach(HeldMessage::clearOverdue);
            }
            var outcomes = new CallOutcomes(piece);
            handlerInvoker.withFailureMdc(
                    () -> Failures.settle(messages, HeldMessage.orderingOf(messages), failure, outcomes));
            if (failure instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            return false;
        }
        for (int i = 0; i < messages.size(); i++) {
            messages.get(i).ack();
        }
        return true;
    }

    private static boolean mayExpire(List<HeldMessage> messages) {
        for (int i = 0; i < messages.size(); i++) {
            if (messages.get(i).batch().mayExpire()) {
                return true;
            }
        }
        return false;
    }

    private final class CallOutcomes implements Failures.Outcomes<HeldMessage> {
        private final List<HeldMessage> piece;

        CallOutcomes(List<HeldMessage> piece) {
            this.piece = piece;
        }

        @Override
        public StoredMessage stored(HeldMessage message) {
            return message.message();
        }

        @Override
        public void handled(HeldMessage message) {
            message.ack();
        }

        @Override
        public void skipped(HeldMessage message) {
            message.release();
        }

        @Override
        public void failed(HeldMessage message, Throwable failure) {
            onFailed(message, failure);
        }

        @Override
        public boolean mayGiveUp(HeldMessage message, Throwable failure) {
            return rules.mayGiveUp(message.message().attempt(), failure);
        }

        @Override
        public boolean tryAlone(HeldMessage message) {
            if (stopping.getAsBoolean() || message.isExpired() || !handlerInvoker.tryClearInterrupt()) {
                message.release();
                return false;
            }
            // Releasing the key's later messages instead would make them fail in another batch, once for each of them.
            return handleNow(List.of(message), piece)
                    || (message.isOrdered() && message.awaitDeadLetter(DEAD_LETTER_WAIT_MS));
        }
    }

    private void onFailed(HeldMessage message, Throwable failure) {
        StoredMessage failed = message.message();
        int attempt = failed.attempt();
        Duration delay = Failures.delay(plan.retry(), attempt, failure);
        String reason = FailureText.of(message.memberName(), failure);
        FailureLog log = handlerInvoker.failureLog();
        // The queue would dead-letter it by itself, but would not say when the key's next message may follow.
        boolean endsKeysWait = topic.countMax() > 1 && message.isOrdered() && rules.isExhausted(attempt, failure);
        if (delay.equals(Failures.NEVER) || endsKeysWait) {
            log.warn(failure, "Dead-lettering message {} (group '{}')", failed, plan.group());
            message.deadLetter(reason);
            return;
        }
        if (!(failure instanceof RetryLaterException)) { // a retry that the handler requested is not logged
            log.warn(
                    failure,
                    "Handler of group '{}' failed for message {} (attempt {}), retrying in {}{}",
                    plan.group(),
                    failed,
                    attempt,
                    delay,
                    plan.retry().attempts() == 0 ? " unless the group's attempts are used up" : "");
        }
        message.retry(delay, plan.retry().attempts(), reason);
    }
}
