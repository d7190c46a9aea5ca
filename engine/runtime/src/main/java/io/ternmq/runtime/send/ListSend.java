package io.ternmq.runtime.send;

import io.ternmq.OutcomeUnknownException;
import io.ternmq.Partition;
import io.ternmq.SendReceipt;
import io.ternmq.engine.Futures;
import io.ternmq.engine.Outcomes;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.engine.SendListener;
import io.ternmq.runtime.message.Awaiting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The send of a list, unless it is an {@link AtomicListSend}.
 * Each {@link ListPart} is a send of its own, which is held back, retried and redirected like any
 * other with its key. The first attempts share one request for each partition.
 */
final class ListSend implements SendGate.PendingRoute {
    private final SendGate gate;
    private final SendPlan plan;
    private final List<OutgoingMessage> messages;

    /** Each element is written before its part completes. */
    private final SendReceipt[] receipts;

    private final List<SendAttempts<Boolean>> ready = new ArrayList<>();

    /** The parts that are stored, or wait for their first response. */
    private final AtomicInteger unrejectedCount = new AtomicInteger();

    /** Confined to the {@link #collector}. */
    private final Map<Target, List<Attempt>> collected = new LinkedHashMap<>();

    /** The thread that is making the first attempts. */
    private volatile @Nullable Thread collector;

    private record Target(Partition partition, int routeSize) {}

    private record Attempt(ListPart part, SendListener<Boolean> listener) {}

    ListSend(SendGate gate, SendPlan plan, List<OutgoingMessage> messages) {
        this.gate = gate;
        this.plan = plan;
        this.messages = messages;
        this.receipts = new SendReceipt[messages.size()];
    }

    CompletableFuture<List<SendReceipt>> start() {
        var result = new CompletableFuture<List<SendReceipt>>();
        var _ = Futures.of(this::startWholeOrParts).whenComplete((stored, failure) -> {
            if (failure == null) {
                result.complete(stored);
            } else {
                result.completeExceptionally(Awaiting.cause(failure));
            }
        });
        return result;
    }

    private CompletableFuture<List<SendReceipt>> startWholeOrParts() {
        List<ListPart> parts = ListPart.split(messages, plan.selector());
        if (parts.size() > 1) {
            var atomic = new AtomicListSend(gate, plan, messages, parts);
            if (!atomic.spansBrokers()) {
                return atomic.start((places, writable) -> continueParts(parts, places, writable));
            }
        }
        return startParts(parts, null).thenApply(stored -> List.of(receipts));
    }

    private CompletableFuture<List<SendReceipt>> continueParts(
            List<ListPart> parts, List<KeySequence.Place> places, List<Partition> writable) {
        List<CompletableFuture<Boolean>> results = IntStream.range(0, parts.size())
                .mapToObj(i -> attempts(parts.get(i)).continueAsPart(ready, places.get(i)))
                .toList();
        tryWith(CompletableFuture.completedFuture(writable));
        return Outcomes.ofParts(results.stream()).thenApply(stored -> List.of(receipts));
    }

    /** Like {@link SendAttempts#startAndWait}. */
    List<SendReceipt> startAndWait(Duration timeout) {
        List<ListPart> parts = ListPart.split(messages, plan.selector());
        if (parts.size() == 1) {
            var _ = attempts(parts.get(0)).startAndWait(timeout);
        } else {
            Optional<List<SendReceipt>> atomic = new AtomicListSend(gate, plan, messages, parts).sendAndWait(timeout);
            if (atomic.isPresent()) {
                return atomic.get();
            }
            sendAndWait(parts, timeout);
        }
        return List.of(receipts);
    }

    private void sendAndWait(List<ListPart> parts, Duration timeout) {
        long endNanos = gate.engine().nanoTime() + timeout.toNanos();
        BlockingQueue<Runnable> steps = new ArrayBlockingQueue<>(parts.size()); // a part has one pending step at most
        CompletableFuture<Boolean> stored = startParts(parts, steps::add);
        try {
            while (!stored.isDone()) {
                Runnable step = steps.poll(endNanos - gate.engine().nanoTime(), TimeUnit.NANOSECONDS);
                if (step == null) {
                    throw new OutcomeUnknownException("no response within " + timeout);
                }
                step.run();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new OutcomeUnknownException("interrupted while waiting for the response", e);
        }
        var _ = Awaiting.get(stored);
    }

    private CompletableFuture<Boolean> startParts(List<ListPart> parts, @Nullable Executor caller) {
        List<CompletableFuture<Boolean>> results = parts.stream()
                .map(part -> attempts(part).startAsPart(ready, caller))
                .toList();
        CompletableFuture<List<Partition>> writable;
        try {
            writable = gate.enter(
                    messages.get(0).message().topic(), this, gate.engine().nanoTime());
        } catch (RuntimeException e) { // too many queued sends, or the instance is closed
            writable = CompletableFuture.failedFuture(e);
        }
        if (writable != null) {
            tryWith(writable);
        }
        return results.size() == 1
                ? results.get(0)
                : Outcomes.ofParts(results.stream()).thenApply(all -> true);
    }

    private SendAttempts<Boolean> attempts(ListPart part) {
        return new SendAttempts<>(gate, plan, part.selecting(), new PartDispatch(part));
    }

    private final class PartDispatch implements Dispatch<Boolean> {
        private final ListPart part;
        private boolean hasFailed;

        PartDispatch(ListPart part) {
            this.part = part;
            unrejectedCount.incrementAndGet();
        }

        @Override
        public void to(Partition partition, int routeSize, SendListener<Boolean> listener) {
            SendListener<Boolean> counting = (isStored, failure) -> {
                if (hasFailed != (failure != null)) {
                    hasFailed = !hasFailed;
                    unrejectedCount.addAndGet(hasFailed ? -1 : 1);
                }
                listener.onComplete(isStored, failure);
            };
            var target = new Target(partition, routeSize);
            var attempt = new Attempt(part, counting);
            if (Thread.currentThread().equals(collector)) {
                collected.computeIfAbsent(target, any -> new ArrayList<>()).add(attempt);
            } else if (part.indexes().size() == 1) {
                submit(target, part.indexes().get(0), counting);
            } else {
                send(target, List.of(attempt));
            }
        }

        @Override
        public boolean isPartlyDone() {
            return hasFailed && unrejectedCount.get() > 0;
        }
    }

    @Override
    public void tryWith(CompletableFuture<List<Partition>> writable) {
        collector = Thread.currentThread();
        ready.forEach(part -> part.tryWith(writable));
        collector = null;
        collected.forEach(this::send);
    }

    /** Lets the engine combine the retries of a list with many keys. */
    private void submit(Target target, int index, SendListener<Boolean> listener) {
        gate.engine()
                .submit(target.partition, messages.get(index).routedAmong(target.routeSize), (receipt, failure) -> {
                    if (receipt != null) {
                        receipts[index] = receipt;
                    }
                    listener.onComplete(failure == null, failure);
                });
    }

    private void send(Target target, List<Attempt> attempts) {
        List<Integer> indexes = new ArrayList<>();
        attempts.forEach(attempt -> indexes.addAll(attempt.part.indexes()));
        Collections.sort(indexes);
        List<OutgoingMessage> batch =
                OutgoingMessage.routedAmong(indexes.stream().map(messages::get).toList(), target.routeSize);
        var _ = Futures.of(() -> gate.engine().send(target.partition, batch)).whenComplete((stored, failure) -> {
            for (int i = 0; failure == null && i < indexes.size(); i++) {
                receipts[indexes.get(i)] = stored.get(i);
            }
            attempts.forEach(attempt -> attempt.listener.onComplete(failure == null, failure));
        });
    }
}
