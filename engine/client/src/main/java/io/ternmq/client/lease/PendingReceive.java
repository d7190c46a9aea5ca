package io.ternmq.client.lease;

import io.ternmq.ClosedException;
import io.ternmq.client.wire.WireErrors;
import io.ternmq.engine.GroupMember.LeaseRequest;
import io.ternmq.engine.LeasedMessage;
import io.ternmq.protocol.remoting.RankedQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One receive call of a group member, from its start until it has a result.
 *
 * <p>If the topic has one broker, the receive long-polls that broker. If the topic has several brokers, the receive
 * first polls each in turn without waiting. If none has messages, it long-polls all of them, returns the first
 * messages that arrive, and buffers later messages for the next receive. If a long poll to a broker is already
 * pending, the receive shares that poll instead of sending another.
 *
 * <p>For a priority topic, the first broker that responds ranks the queues of all brokers, and the receive starts with
 * those.
 */
final class PendingReceive {

    /** The retry delay for a missing topic or a failed broker. */
    private static final Duration RETRY_DELAY = Duration.ofMillis(500);

    private final PopContext context;
    private final TopicPoller topic;
    private final LeaseRequest request;
    private final Leftovers leftovers;
    private final long deadlineNs;
    private final AtomicBoolean completed = new AtomicBoolean();
    private final CompletableFuture<List<LeasedMessage>> result = new CompletableFuture<>();

    /** Handles messages that a receive does not return. */
    interface Leftovers {

        /** Buffers messages for the next receive. */
        void buffer(List<LeasedMessage> messages);

        /** Removes and returns buffered messages. */
        List<LeasedMessage> pollBuffered(LeaseRequest request);

        /** Releases messages to the server. */
        void release(List<LeasedMessage> messages);

        /** Acknowledges messages that do not match the consumer's filter. */
        void discard(List<LeasedMessage> messages);
    }

    PendingReceive(PopContext context, TopicPoller topic, LeaseRequest request, Leftovers leftovers) {
        this.context = context;
        this.topic = topic;
        this.request = request;
        this.leftovers = leftovers;
        this.deadlineNs = context.nanoClock().nanoTime() + request.waitAtMost().toNanos();
    }

    CompletableFuture<List<LeasedMessage>> start() {
        round();
        return result;
    }

    private void round() {
        if (result.isDone()) {
            return;
        }
        CompletableFuture<?> _ = topic.brokers().whenComplete((brokers, failure) -> {
            if (failure != null) {
                fail(failure);
            } else if (brokers.isEmpty()) {
                retry();
            } else if (brokers.size() == 1) {
                handle(topic.receive(brokers.get(0), request, Math.max(0, remainingMs())), this::retry, this::fail);
            } else {
                pollFirst(brokers, 0);
            }
        });
    }

    /** Polls the brokers until one responds. */
    private void pollFirst(List<String> brokers, int index) {
        if (result.isDone() || index == brokers.size()) {
            pollEach(brokers, index);
            return;
        }
        CompletableFuture<?> _ = topic.receiveOrRank(brokers.get(index), request)
                .whenComplete((response, failure) -> {
                    if (failure != null) {
                        pollFirst(brokers, index + 1);
                    } else if (response.ranking() != null) {
                        pollRanked(response.ranking(), () -> pollEach(brokers, index));
                    } else if (!deliver(response.messages())) {
                        pollEach(brokers, index + 1);
                    }
                });
    }

    private void pollRanked(List<RankedQueue> ranking, Runnable onEmpty) {
        if (result.isDone() || ranking.isEmpty()) {
            onEmpty.run();
            return;
        }
        RankedQueue best = ranking.get(0);
        handle(
                topic.receive(best, request),
                () -> pollRanked(ranking.subList(1, ranking.size()), onEmpty),
                unreachable -> pollRanked(
                        ranking.stream()
                                .filter(queue -> !queue.broker().equals(best.broker()))
                                .toList(),
                        onEmpty));
    }

    private void pollEach(List<String> brokers, int index) {
        if (result.isDone()) {
            return;
        }
        if (index == brokers.size()) {
            waitForAny(brokers);
        } else {
            handle(
                    topic.receive(brokers.get(index), request, 0),
                    () -> pollEach(brokers, index + 1),
                    unreachable -> pollEach(brokers, index + 1));
        }
    }

    private void waitForAny(List<String> brokers) {
        long remainingMs = remainingMs();
        if (remainingMs <= 0) {
            retry();
            return;
        }
        // a poll shared with another receive may outlast this receive's timeout
        schedule(Duration.ofMillis(remainingMs), this::onTimeout);
        MultiPoll multiPoll = new MultiPoll(brokers.size());
        brokers.forEach(broker -> multiPoll.listen(broker, true));
        multiPoll.deliver(); // messages may have been buffered since the last check
    }

    /** Long-polls several brokers concurrently. An unreachable broker does not affect the others. */
    private final class MultiPoll {

        private final AtomicInteger missing;
        private final AtomicInteger reached = new AtomicInteger();

        MultiPoll(int brokers) {
            this.missing = new AtomicInteger(brokers);
        }

        /**
         * @param isAwaited whether the receive still waits for this broker's result; false for a repeated poll, whose
         *     failed predecessor already counted as this broker's result
         */
        void listen(String broker, boolean isAwaited) {
            Polls.Poll poll = topic.polls()
                    .join(broker, () -> topic.receive(broker, request, Math.max(0, remainingMs())), this::buffer);
            CompletableFuture<?> _ = poll.hasMessages().whenComplete((some, failure) -> {
                // A caller cancels the receive by completing its result.
                if (result.isDone() || deliver()) {
                    return;
                }
                boolean isForOthers = poll.isJoined() || (failure == null && some);
                if (isForOthers && remainingMs() > 0) {
                    listen(broker, isAwaited);
                    return;
                }
                if (failure != null && remainingMs() > RETRY_DELAY.toMillis()) {
                    // Poll again soon: after a leader election, the broker may be back long before the other polls time
                    // out.
                    schedule(RETRY_DELAY, () -> listen(broker, false));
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
                retry();
            } else {
                fail(failure);
            }
        }

        private void buffer(List<LeasedMessage> received) {
            List<LeasedMessage> matching = filter(received);
            if (!matching.isEmpty()) {
                leftovers.buffer(matching);
            }
        }

        /** Completes the receive from the buffer. Returns false if the buffer is empty. */
        boolean deliver() {
            if (completed.get()) {
                return true;
            }
            List<LeasedMessage> buffered = leftovers.pollBuffered(request);
            if (buffered.isEmpty()) {
                return false;
            }
            if (!completed.compareAndSet(false, true) || !result.complete(buffered)) {
                leftovers.buffer(buffered);
            }
            return true;
        }
    }

    private void handle(CompletableFuture<List<LeasedMessage>> poll, Runnable onEmpty, Consumer<Throwable> onFailure) {
        CompletableFuture<?> _ = poll.whenComplete((received, failure) -> {
            if (failure != null) {
                onFailure.accept(failure);
            } else if (!deliver(received)) {
                onEmpty.run();
            }
        });
    }

    /** Completes the receive. Returns false if no message matches the filter. */
    private boolean deliver(List<LeasedMessage> received) {
        List<LeasedMessage> matching = filter(received);
        if (matching.isEmpty()) {
            return false;
        }
        if (!completed.compareAndSet(false, true) || !result.complete(matching)) {
            leftovers.release(matching);
        }
        return true;
    }

    private List<LeasedMessage> filter(List<LeasedMessage> received) {
        if (topic.tags().matches(Optional.empty())) { // a filter that accepts untagged messages does not filter by tag
            return received;
        }
        List<LeasedMessage> matching = new ArrayList<>(received.size());
        List<LeasedMessage> filteredOut = new ArrayList<>(0);
        for (LeasedMessage message : received) {
            (topic.tags().test(message.message()) ? matching : filteredOut).add(message);
        }
        if (!filteredOut.isEmpty()) {
            leftovers.discard(filteredOut);
        }
        return matching;
    }

    private void retry() {
        long remainingMs = remainingMs();
        if (remainingMs <= 0) {
            onTimeout();
        } else if (topic.isMissing()) {
            schedule(Duration.ofMillis(Math.min(remainingMs, RETRY_DELAY.toMillis())), this::round);
        } else {
            round();
        }
    }

    private void schedule(Duration delay, Runnable task) {
        try {
            Runnable cancel = context.connections().schedule(delay, task);
            CompletableFuture<?> _ = result.whenComplete((received, failure) -> cancel.run());
        } catch (ClosedException closed) {
            fail(closed);
        }
    }

    private void onTimeout() {
        if (completed.compareAndSet(false, true)) {
            result.complete(List.of());
        }
    }

    private void fail(Throwable failure) {
        if (completed.compareAndSet(false, true)) {
            result.completeExceptionally(WireErrors.cause(failure));
        }
    }

    /** Rounds up, so that the receive does not end before its deadline. */
    private long remainingMs() {
        return -Math.floorDiv(context.nanoClock().nanoTime() - deadlineNs, TimeUnit.MILLISECONDS.toNanos(1));
    }
}
