package io.ternmq.embedded;

import io.ternmq.Partition;
import io.ternmq.SendReceipt;
import io.ternmq.broker.send.ProduceOptions;
import io.ternmq.broker.send.ProduceService;
import io.ternmq.broker.traffic.Traffic;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.protocol.attribute.MessageType;
import io.ternmq.protocol.send.StoredMessages;
import io.ternmq.shard.Shard;
import io.ternmq.shard.timer.RecallHandle;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Sends the application's messages. An invalid message throws on the sender's thread. Thread-safe. */
final class Sends {
    static final ProduceOptions OPTIONS = new ProduceOptions(EmbeddedClient.HOST, "", false);

    private final Shard shard;
    private final EmbeddedClient client;
    private final ProduceService produceService;
    private volatile @Nullable Traffic traffic;

    Sends(Shard shard, EmbeddedClient client) {
        this.shard = shard;
        this.client = client;
        this.produceService = new ProduceService(shard, OPTIONS, group -> false, this::onStored);
    }

    /** Counts the sends from now on. */
    void measureIn(Traffic measured) {
        traffic = measured;
    }

    private void onStored(String topic, MessageType kind, int messages, long bytes, long sentMs) {
        Traffic measured = traffic;
        if (measured != null) {
            measured.stored(topic, kind, messages, bytes, sentMs);
        }
    }

    CompletableFuture<SendReceipt> send(Partition partition, OutgoingMessage message) {
        return send(partition, message, Map.of(), "", stored -> receipt(partition, message, stored, 0));
    }

    CompletableFuture<List<SendReceipt>> send(Partition partition, List<OutgoingMessage> messages) {
        return send(partition, messages, Map.of(), "", stored -> {
            List<SendReceipt> receipts = new ArrayList<>(stored.count());
            for (int i = 0; i < stored.count(); i++) {
                receipts.add(receipt(partition, messages.get(i), stored, i));
            }
            return receipts;
        });
    }

    /**
     * Sends a special message, such as a request or a half message.
     *
     * @param added the system properties that mark it
     * @param producerGroup the group that receives transaction checks
     */
    <T> CompletableFuture<T> send(
            Partition partition,
            OutgoingMessage message,
            Map<String, String> added,
            String producerGroup,
            Function<StoredMessages, T> result) {
        return send(partition, List.of(message), added, producerGroup, result);
    }

    private <T> CompletableFuture<T> send(
            Partition partition,
            List<OutgoingMessage> messages,
            Map<String, String> added,
            String producerGroup,
            Function<StoredMessages, T> result) {
        EmbeddedSendFuture<T> future = new EmbeddedSendFuture<>(result);
        produceService.send(
                client, new EmbeddedProduceRequest(partition, messages, added, producerGroup, shard.timeMs()), future);
        return future;
    }

    static SendReceipt receipt(Partition partition, OutgoingMessage message, StoredMessages stored, int i) {
        return new SendReceipt(
                message.id(),
                new Partition(partition.topic(), partition.broker(), stored.queueId(i)),
                stored.offset(i),
                Optional.ofNullable(stored.recallHandle(""))
                        .map(RecallHandle::decode)
                        .map(handle -> RecallHandles.of(handle.key())));
    }
}
