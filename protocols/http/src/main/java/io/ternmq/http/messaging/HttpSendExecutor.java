package io.ternmq.http.messaging;

import io.ternmq.broker.request.Client;
import io.ternmq.broker.send.ProduceCallback;
import io.ternmq.broker.send.ProduceService;
import io.ternmq.broker.send.StoredMessages;
import io.ternmq.http.call.Problem;
import io.ternmq.http.messaging.SendResource.Receipt;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.shard.command.EncodedMessage;
import io.ternmq.shard.command.RejectedException;
import io.ternmq.shard.timer.RecallHandle;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/** Stores HTTP sends in the local shard. Thread-safe. */
public final class HttpSendExecutor {
    private final ProduceService produceService;
    private final EpochClock clock;
    private final String brokerName;
    private final @Nullable String shard;

    /**
     * @param clock supplies the creation time of messages
     * @param brokerName goes into the handles of scheduled messages
     * @param shard the shard name for receipts; null with a single shard
     */
    public HttpSendExecutor(
            ProduceService produceService, EpochClock clock, String brokerName, @Nullable String shard) {
        this.produceService = produceService;
        this.clock = clock;
        this.brokerName = brokerName;
        this.shard = shard;
    }

    /**
     * Stores all messages of a request atomically, if the client is authorized. Reports the outcome on the client's
     * event loop.
     */
    void store(Client client, HttpSendRequest sendRequest, Consumer<SendOutcome> next) {
        HttpProduceRequest draft = new HttpProduceRequest(sendRequest, clock.time());
        produceService.send(client, draft, new ProduceCallback() {
            @Override
            public void onSuccess(StoredMessages stored) {
                List<Receipt> receipts = receipts(sendRequest.topic(), stored);
                next.accept(SendOutcome.stored(sendRequest.isList() ? Map.of("items", receipts) : receipts.get(0)));
            }

            @Override
            public void onRejected(RejectedException rejection) {
                next.accept(SendOutcome.failed(Problem.of(rejection)));
            }

            @Override
            public void onUnknown(String detail) {
                next.accept(SendOutcome.failed(unknownOutcome(500, detail)));
            }
        });
    }

    /** Returns the problem for a send whose outcome is unknown. */
    public static Problem unknownOutcome(int status, String detail) {
        return Problem.of(status, "unknown-outcome", "The message may or may not have been stored", detail);
    }

    private List<Receipt> receipts(String topic, StoredMessages stored) {
        MessageRecord record = new MessageRecord();
        List<Receipt> receipts = new ArrayList<>(stored.count());
        boolean isScheduled = stored.timer() != null;
        for (int i = 0; i < stored.count(); i++) {
            EncodedMessage message = stored.message(i);
            record.wrap(message.buffer(), message.index(), message.length());
            receipts.add(new Receipt(
                    Objects.requireNonNullElse(record.property(PropertyNames.UNIQUE_KEY), ""),
                    topic,
                    stored.queueId(i),
                    isScheduled ? null : message.queueOffset(),
                    stored.timer() == null ? null : new RecallHandle(brokerName, stored.timer()).encode(),
                    shard));
        }
        return receipts;
    }
}
