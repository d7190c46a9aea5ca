package io.ternmq.runtime.send;

import io.ternmq.Message;
import io.ternmq.MessageHeader;
import io.ternmq.OutcomeUnknownException;
import io.ternmq.Partition;
import io.ternmq.SendReceipt;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.protocol.message.MessageRecordLayout;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The blocking send of a list with several keys as one request, which is retried as a whole. */
record AtomicListSend(SendGate gate, SendPlan plan, List<OutgoingMessage> messages, List<ListPart> parts) {

    /** A request of this size fits every engine, even with the overhead of its encoding. */
    private static final long BYTES_MAX = 1 << 20;

    private static final int COUNT_MAX = 10_000;

    /** Returns empty, with nothing stored, if the list must be split. */
    Optional<List<SendReceipt>> sendAndWait(Duration timeout) {
        if (!fitsOneRequest()) {
            return Optional.empty();
        }
        parts.forEach(part -> gate.overtake(part.selecting()));
        Message first = parts.get(0).selecting();
        SendAttempts<Optional<List<SendReceipt>>> attempts = new SendAttempts<>(
                gate,
                plan,
                first,
                Dispatch.of((partition, routeSize) ->
                        gate.engine().writable(first.topic()).thenCompose(this::send)));
        Optional<List<SendReceipt>> receipts = attempts.startAndWait(timeout);
        if (receipts.isEmpty() && attempts.mayBeStored()) {
            throw new OutcomeUnknownException("the list may be stored, and its partitions have moved since");
        }
        return receipts;
    }

    /** A list with an oversized message is not split either, so that it is rejected as a whole. */
    private boolean fitsOneRequest() {
        long bytes = 0;
        for (OutgoingMessage each : messages) {
            if (each.body().length > MessageRecordLayout.BODY_BYTES_MAX) {
                return true;
            }
            bytes += each.body().length + (long) each.message().routingKey().length();
            for (MessageHeader header : each.message().headers()) {
                bytes += header.name().length()
                        + header.value().map(value -> (long) value.length).orElse(0L);
            }
        }
        return bytes <= BYTES_MAX && messages.size() <= COUNT_MAX;
    }

    private CompletableFuture<Optional<List<SendReceipt>>> send(List<Partition> writable) {
        Partition[] targets = new Partition[messages.size()];
        for (ListPart part : parts) {
            Partition partition = plan.selector().select(part.selecting(), writable);
            part.indexes().forEach(index -> targets[index] = partition);
        }
        if (Stream.of(targets).allMatch(targets[0]::equals)) {
            return gate.engine()
                    .send(targets[0], OutgoingMessage.routedAmong(messages, writable.size()))
                    .thenApply(Optional::of);
        }
        if (Stream.of(targets).anyMatch(each -> !each.broker().equals(targets[0].broker()))) {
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
