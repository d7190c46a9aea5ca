package io.ternmq.runtime.send;

import io.ternmq.OutcomeUnknownException;
import io.ternmq.Partition;
import io.ternmq.SendReceipt;
import io.ternmq.engine.Futures;
import io.ternmq.engine.ListTooLargeException;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.engine.SendListener;
import io.ternmq.engine.StaleRouteException;
import io.ternmq.protocol.message.MessageRecordLayout;
import io.ternmq.runtime.message.Awaiting;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The send of a list with several keys as one request, which is retried as a whole. */
final class AtomicListSend implements Dispatch<Optional<List<SendReceipt>>> {

    /** Sends the parts of an asynchronous list separately, in the places that the list had. */
    interface Splitter {
        CompletableFuture<List<SendReceipt>> split(List<KeySequence.Place> places, List<Partition> writable);
    }

    private final SendGate gate;
    private final SendPlan plan;
    private final List<OutgoingMessage> messages;
    private final List<ListPart> parts;
    private final SendAttempts<Optional<List<SendReceipt>>> attempts;

    /** Set for an asynchronous send. It runs before any later send with one of the keys is dispatched. */
    private @Nullable Consumer<List<Partition>> onSplit;

    private volatile @Nullable CompletableFuture<List<SendReceipt>> separately;
    private volatile boolean mustSplit;

    AtomicListSend(SendGate gate, SendPlan plan, List<OutgoingMessage> messages, List<ListPart> parts) {
        this.gate = gate;
        this.plan = plan;
        this.messages = messages;
        this.parts = parts;
        this.attempts = new SendAttempts<>(gate, plan, parts.get(0).selecting(), this);
    }

    /** Returns empty, with nothing stored, if the list must be split. */
    Optional<List<SendReceipt>> sendAndWait(Duration timeout) {
        parts.forEach(part -> gate.overtake(part.selecting()));
        Optional<List<SendReceipt>> receipts = attempts.startAndWait(timeout);
        if (receipts.isEmpty() && attempts.mayBeStored()) {
            throw movedAfterUnknown();
        }
        return receipts;
    }

    CompletableFuture<List<SendReceipt>> start(Splitter splitter) {
        var turn = new ListTurn(gate, attempts);
        onSplit = writable -> separately = attempts.mayBeStored() ? null : splitter.split(turn.split(), writable);
        return attempts.startAsList(
                        turn, parts.stream().map(ListPart::selecting).toList())
                .thenCompose(receipts -> receipts.map(CompletableFuture::completedFuture)
                        .or(() -> Optional.ofNullable(separately))
                        .orElseThrow(AtomicListSend::movedAfterUnknown));
    }

    private static OutcomeUnknownException movedAfterUnknown() {
        return new OutcomeUnknownException("the list may be stored, and its partitions have moved since");
    }

    /** Returns whether the cached partitions show that the list cannot be atomic. */
    boolean spansBrokers() {
        CompletableFuture<List<Partition>> known =
                gate.engine().writable(parts.get(0).selecting().topic());
        if (!known.isDone() || known.isCompletedExceptionally()) {
            return false;
        }
        List<Partition> writable = known.join();
        return !writable.get(0)
                        .broker()
                        .equals(writable.get(writable.size() - 1).broker())
                && spansBrokers(targets(writable));
    }

    private static boolean spansBrokers(Partition[] targets) {
        return Stream.of(targets).anyMatch(each -> !each.broker().equals(targets[0].broker()));
    }

    @Override
    public void to(Partition partition, int routeSize, SendListener<Optional<List<SendReceipt>>> listener) {
        among(List.of(partition), partition, routeSize, listener);
    }

    @Override
    public void among(
            List<Partition> writable,
            Partition partition,
            int routeSize,
            SendListener<Optional<List<SendReceipt>>> listener) {
        CompletableFuture<Optional<List<SendReceipt>>> sent = mustSplit
                ? CompletableFuture.completedFuture(Optional.empty())
                : Futures.of(() -> send(writable)).exceptionallyCompose(this::splitIfTooLarge);
        boolean isKnownNow = sent.isDone();
        var _ = sent.whenComplete((receipts, failure) -> {
            if (failure == null && receipts.isEmpty() && onSplit != null) {
                if (!isKnownNow) { // later sends may be in flight, so the sequences must decide as for a retry
                    mustSplit = true;
                    listener.onComplete(null, new StaleRouteException("the list cannot be sent in one request"));
                    return;
                }
                onSplit.accept(writable);
            }
            listener.onComplete(receipts, failure);
        });
    }

    /** A list with an oversized message is not split, so that it is rejected as a whole. */
    private CompletableFuture<Optional<List<SendReceipt>>> splitIfTooLarge(Throwable failure) {
        return Awaiting.cause(failure) instanceof ListTooLargeException
                        && messages.stream().allMatch(each -> each.body().length <= MessageRecordLayout.BODY_BYTES_MAX)
                ? CompletableFuture.completedFuture(Optional.empty())
                : CompletableFuture.failedFuture(failure);
    }

    private Partition[] targets(List<Partition> writable) {
        Partition[] targets = new Partition[messages.size()];
        for (ListPart part : parts) {
            Partition partition = plan.selector().select(part.selecting(), writable);
            part.indexes().forEach(index -> targets[index] = partition);
        }
        return targets;
    }

    private CompletableFuture<Optional<List<SendReceipt>>> send(List<Partition> writable) {
        Partition[] targets = targets(writable);
        if (Stream.of(targets).allMatch(targets[0]::equals)) {
            return gate.engine()
                    .send(targets[0], OutgoingMessage.routedAmong(messages, writable.size()))
                    .thenApply(Optional::of);
        }
        if (spansBrokers(targets)) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        List<Integer> order = IntStream.range(0, targets.length)
                .boxed()
                .sorted(Comparator.comparingInt(index -> targets[index].id()))
                .toList();
        return gate.engine()
                .sendAcross(
                        order.stream().map(index -> targets[index]).toList(),
                        OutgoingMessage.routedAmong(
                                order.stream().map(messages::get).toList(), writable.size()))
                .thenApply(result -> result.map(stored -> {
                    SendReceipt[] receipts = new SendReceipt[targets.length];
                    for (int i = 0; i < receipts.length; i++) {
                        receipts[order.get(i)] = stored.get(i);
                    }
                    return List.of(receipts);
                }));
    }
}
