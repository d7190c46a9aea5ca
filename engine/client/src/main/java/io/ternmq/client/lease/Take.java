package io.ternmq.client.lease;

import io.ternmq.ClosedException;
import io.ternmq.client.wire.Failures;
import io.ternmq.engine.GroupMember.TakeRequest;
import io.ternmq.engine.LeasedMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One receive of a member. With one broker it long-polls that broker. With several it first polls each in turn without
 * waiting; if none has messages it long-polls all of them, returns the first result and buffers later ones for the
 * next receive. A broker's pending long poll is reused rather than duplicated.
 */
final class Take {

    /** The retry delay for a missing topic or a failed broker. */
    private static final Duration LOOK_AGAIN = Duration.ofMillis(500);

    private final LeaseTerms terms;
    private final TopicTaking topic;
    private final TakeRequest request;
    private final Leftovers leftovers;
    private final long untilNs;
    private final AtomicBoolean answered = new AtomicBoolean();
    private final CompletableFuture<List<LeasedMessage>> result = new CompletableFuture<>();

    /** Handles messages that a receive does not return. */
    interface Leftovers {

        /** Buffers messages for the next receive. */
        void keep(List<LeasedMessage> messages);

        /** Removes and returns buffered messages. */
        List<LeasedMessage> kept(TakeRequest request);

        /** Releases messages to the server. */
        void putBack(List<LeasedMessage> messages);

        /** Acknowledges messages that do not match the consumer's filter. */
        void done(List<LeasedMessage> messages);
    }

    Take(LeaseTerms terms, TopicTaking topic, TakeRequest request, Leftovers leftovers) {
        this.terms = terms;
        this.topic = topic;
        this.request = request;
        this.leftovers = leftovers;
        this.untilNs = terms.nanoClock().nanoTime() + request.waitAtMost().toNanos();
    }

    CompletableFuture<List<LeasedMessage>> start() {
        round();
        return result;
    }

    private void round() {
        if (result.isDone()) {
            return;
        }
        CompletableFuture<?> unused = topic.brokers().whenComplete((brokers, failure) -> {
            if (failure != null) {
                fail(failure);
            } else if (brokers.isEmpty()) {
                again();
            } else if (brokers.size() == 1) {
                take(brokers.get(0), remainingMs(), this::again, this::fail);
            } else {
                askEach(brokers, 0);
            }
        });
    }

    private void askEach(List<String> brokers, int index) {
        if (index == brokers.size()) {
            waitForAny(brokers);
        } else {
            take(brokers.get(index), 0, () -> askEach(brokers, index + 1), unreachable -> askEach(brokers, index + 1));
        }
    }

    private void waitForAny(List<String> brokers) {
        long remainingMs = remainingMs();
        if (remainingMs <= 0) {
            again();
            return;
        }
        later(Duration.ofMillis(remainingMs), this::timeIsUp); // a joined poll may outlast our timeout
        Listening listening = new Listening(brokers.size());
        brokers.forEach(broker -> listening.to(broker, true));
        listening.deliver(); // messages may have been buffered since the last check
    }

    /** Long-polls several brokers concurrently. An unreachable broker does not affect the others. */
    private final class Listening {

        private final AtomicInteger missing;
        private final AtomicInteger reached = new AtomicInteger();

        Listening(int brokers) {
            this.missing = new AtomicInteger(brokers);
        }

        /** @param isAwaited false for a retry after a failure, which already counted as this broker's result */
        void to(String broker, boolean isAwaited) {
            Polls.Poll poll = topic.polls()
                    .join(broker, () -> topic.take(broker, request, Math.max(0, remainingMs())), this::keep);
            CompletableFuture<?> unused = poll.brought().whenComplete((some, failure) -> {
                if (answered.get() || deliver()) {
                    return;
                }
                boolean isForOthers = poll.isJoined() || (failure == null && some);
                if (isForOthers && remainingMs() > 0) {
                    to(broker, isAwaited);
                    return;
                }
                if (failure != null && remainingMs() > LOOK_AGAIN.toMillis()) {
                    // The broker may be back after a leader election, long before the other polls time out.
                    later(LOOK_AGAIN, () -> to(broker, false));
                }
                if (isAwaited) {
                    ended(failure);
                }
            });
        }

        private void ended(@Nullable Throwable failure) {
            if (failure == null) {
                reached.incrementAndGet();
            }
            if (missing.decrementAndGet() > 0) {
                return;
            }
            if (failure == null || reached.get() > 0) {
                again();
            } else {
                fail(failure);
            }
        }

        private void keep(List<LeasedMessage> taken) {
            List<LeasedMessage> wanted = wanted(taken);
            if (!wanted.isEmpty()) {
                leftovers.keep(wanted);
            }
        }

        /** Completes the receive from the buffer. Returns false if the buffer is empty. */
        boolean deliver() {
            if (answered.get()) {
                return true;
            }
            List<LeasedMessage> kept = leftovers.kept(request);
            if (kept.isEmpty()) {
                return false;
            }
            if (!answered.compareAndSet(false, true) || !result.complete(kept)) {
                leftovers.keep(kept);
            }
            return true;
        }
    }

    private void take(String broker, long waitMs, Runnable nothing, Consumer<Throwable> failed) {
        CompletableFuture<?> unused = topic.take(broker, request, Math.max(0, waitMs))
                .whenComplete((taken, failure) -> {
                    if (failure != null) {
                        failed.accept(failure);
                    } else if (!deliver(taken)) {
                        nothing.run();
                    }
                });
    }

    /** Completes the receive. Returns false if no message matches the filter. */
    private boolean deliver(List<LeasedMessage> taken) {
        List<LeasedMessage> wanted = wanted(taken);
        if (wanted.isEmpty()) {
            return false;
        }
        if (!answered.compareAndSet(false, true) || !result.complete(wanted)) {
            leftovers.putBack(wanted);
        }
        return true;
    }

    private List<LeasedMessage> wanted(List<LeasedMessage> taken) {
        List<LeasedMessage> wanted = new ArrayList<>(taken.size());
        List<LeasedMessage> foreign = new ArrayList<>(0);
        for (LeasedMessage message : taken) {
            (topic.tags().test(message.message()) ? wanted : foreign).add(message);
        }
        if (!foreign.isEmpty()) {
            leftovers.done(foreign);
        }
        return wanted;
    }

    private void again() {
        long remainingMs = remainingMs();
        if (remainingMs <= 0) {
            timeIsUp();
        } else if (topic.isMissing()) {
            later(Duration.ofMillis(Math.min(remainingMs, LOOK_AGAIN.toMillis())), this::round);
        } else {
            round();
        }
    }

    private void later(Duration delay, Runnable task) {
        try {
            Runnable cancel = terms.connections().schedule(delay, task);
            CompletableFuture<?> unused = result.whenComplete((taken, failure) -> cancel.run());
        } catch (ClosedException closed) {
            fail(closed);
        }
    }

    private void timeIsUp() {
        if (answered.compareAndSet(false, true)) {
            result.complete(List.of());
        }
    }

    private void fail(Throwable failure) {
        if (answered.compareAndSet(false, true)) {
            result.completeExceptionally(Failures.cause(failure));
        }
    }

    private long remainingMs() {
        return TimeUnit.NANOSECONDS.toMillis(untilNs - terms.nanoClock().nanoTime());
    }
}
