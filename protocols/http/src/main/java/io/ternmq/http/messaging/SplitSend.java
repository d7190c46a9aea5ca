package io.ternmq.http.messaging;

import io.ternmq.node.messaging.Outgoing;
import io.ternmq.node.messaging.Send;
import io.ternmq.node.messaging.Sent;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Stores a batch as one atomic send per key. Confined to the caller's event loop. */
final class SplitSend {
    private static final int IN_FLIGHT_MAX = 64;

    private final Send batch;
    private final BiConsumer<Send, Callback<Sent>> sender;
    private final Callback<Sent> callback;
    private final Iterator<List<Integer>> parts;
    private final Sent.Receipt[] receipts;
    private int inFlightCount;
    private int storedCount;
    private @Nullable RejectedException failure;
    private boolean isDone;

    /** @param callback gets receipts that each name their shard */
    SplitSend(Send batch, BiConsumer<Send, Callback<Sent>> sender, Callback<Sent> callback) {
        this.batch = batch;
        this.sender = sender;
        this.callback = callback;
        this.receipts = new Sent.Receipt[batch.messages().size()];
        Map<String, List<Integer>> indexes = new LinkedHashMap<>();
        for (int i = 0; i < receipts.length; i++) {
            String key = Objects.requireNonNullElse(batch.messages().get(i).routingKey(), "");
            indexes.computeIfAbsent(key, any -> new ArrayList<>()).add(i);
        }
        this.parts = indexes.values().iterator();
    }

    /** Returns whether the first message would take another key to the wrong partition. */
    static boolean isNeeded(Send batch) {
        String first = batch.messages().get(0).routingKey();
        return batch.broker() == null
                && batch.queueId() == Send.ANY_QUEUE
                && batch.messages().stream()
                        .map(Outgoing::routingKey)
                        .anyMatch(key -> key != null && !key.equals(first));
    }

    /** The first key goes alone, because it may create the topic or show that the caller cannot send to it. */
    void start() {
        send(parts.next());
    }

    private void send(List<Integer> indexes) {
        List<Outgoing> messages = indexes.stream().map(batch.messages()::get).toList();
        inFlightCount++;
        try {
            sender.accept(
                    new Send(batch.profile(), batch.topic(), batch.broker(), batch.queueId(), messages),
                    Callback.of(sent -> onStored(indexes, sent), this::onFailed));
        } catch (RejectedException rejection) {
            onFailed(rejection);
        }
    }

    private void onStored(List<Integer> indexes, Sent sent) {
        for (int i = 0; i < indexes.size(); i++) {
            Sent.Receipt stored = sent.receipts().get(i);
            receipts[indexes.get(i)] = new Sent.Receipt(
                    stored.id(),
                    stored.queueId(),
                    stored.offset(),
                    stored.recallHandle(),
                    sent.brokerOf(stored),
                    stored.isDuplicate(),
                    stored.queueIdWhenDue());
        }
        storedCount += indexes.size();
        proceed();
    }

    private void onFailed(RejectedException rejection) {
        failure = failure == null ? rejection : failure;
        proceed();
    }

    private void proceed() {
        inFlightCount--;
        while (failure == null && inFlightCount < IN_FLIGHT_MAX && parts.hasNext()) {
            send(parts.next());
        }
        if (inFlightCount > 0 || isDone) {
            return;
        }
        isDone = true;
        if (failure == null) {
            callback.onSuccess(new Sent("", List.of(receipts)));
        } else if (storedCount == 0 && failure.errorCode() != ErrorCode.OUTCOME_UNKNOWN) {
            callback.onRejected(failure);
        } else {
            callback.onUnknown(
                    "at least " + storedCount + " of " + receipts.length + " messages are stored: " + failure.detail());
        }
    }
}
