package io.ternmq.runtime.consume;

import io.ternmq.RetryLaterException;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.message.MessageExpiry;
import io.ternmq.protocol.receive.LeaseExpiry;
import io.ternmq.protocol.receive.Ordering;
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

    private final ConsumerPlan plan;
    private final TopicPlan topic;
    private final HandlerInvoker handlerInvoker;
    private final BooleanSupplier stopping;
    private final AtomicInteger overdueCount = new AtomicInteger();

    /** @param stopping returns true once no new handler call may start */
    LeaseProcessor(ConsumerPlan plan, TopicPlan topic, HandlerInvoker handlerInvoker, BooleanSupplier stopping) {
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
        Runnable onTimeout = plan.options().handlerTimeout().isEmpty() ? () -> {} : () -> onTimeout(messages);
        try {
            boolean proceed = true;
            while (next < messages.size()
                    && proceed
                    && !stopping.getAsBoolean()
                    && !messages.get(next).isExpired()) {
                int end = Math.min(messages.size(), next + topic.countMax());
                // Stop after an interrupt, so that the interrupt does not affect the next message.
                proceed = handleNow(end - next == messages.size() ? messages : messages.subList(next, end), onTimeout)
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

    /** Makes one call of the handler, and returns whether the following messages may be handled. */
    private boolean handleNow(List<HeldMessage> leased, Runnable onTimeout) {
        List<HeldMessage> messages = leased.get(0).batch().mayExpire() ? withoutExpired(leased) : leased;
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
            handlerInvoker.handle(topic.handler(), stored, onTimeout);
        } catch (Throwable failure) { // any exception or error from the application nacks its messages
            if (first.isOverdue()) {
                overdueCount.decrementAndGet();
            }
            handlerInvoker.withFailureMdc(() -> settleAfter(failure, messages));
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

    private void settleAfter(Throwable failure, List<HeldMessage> messages) {
        Ordering ordering = messages.get(0).batch().mode().ordering();
        Failures.settle(
                messages,
                HeldMessage::message,
                ordering,
                failure,
                this::failed,
                HeldMessage::release,
                HeldMessage::ack);
    }

    private void failed(HeldMessage message, Throwable failure) {
        int attempt = message.message().attempt();
        Duration delay = Failures.delay(plan.retry(), attempt, failure);
        StoredMessage failed = message.message();
        String reason = FailureText.of(message.memberName(), failure);
        if (delay.equals(Failures.NEVER)) {
            LOG.warn("Dead-lettering message {} (group '{}')", failed, plan.group(), failure);
            message.deadLetter(reason);
            return;
        }
        if (!(failure instanceof RetryLaterException)) { // a retry that the handler requested is not logged
            LOG.warn(
                    "Handler of group '{}' failed for message {} (attempt {}), retrying in {}{}",
                    plan.group(),
                    failed,
                    attempt,
                    delay,
                    plan.retry().attempts() == 0 ? " unless the group's attempts are used up" : "",
                    failure);
        }
        message.retry(delay, plan.retry().attempts(), reason);
    }
}
