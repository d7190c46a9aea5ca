package io.ternmq.embedded;

import io.ternmq.Partition;
import io.ternmq.SendReceipt;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.protocol.send.ProduceRequest;
import io.ternmq.protocol.send.SendOptions;
import io.ternmq.protocol.send.SendTarget;
import io.ternmq.protocol.send.StoreOptions;
import io.ternmq.protocol.send.StoredMessages;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Sends the application's messages. An invalid message throws on the sender's thread. Thread-safe. */
final class Sends {
    private final EmbeddedNode node;

    Sends(EmbeddedNode node) {
        this.node = node;
    }

    CompletableFuture<SendReceipt> send(Partition partition, OutgoingMessage message) {
        return send(partition, message, Map.of(), "", stored -> receipt(partition, message, stored, 0));
    }

    /** @param partitions one for all messages, or one for each */
    CompletableFuture<List<SendReceipt>> send(List<Partition> partitions, List<OutgoingMessage> messages) {
        Partition first = partitions.get(0);
        SendTarget target = partitions.size() == 1
                ? target(first, messages.get(0))
                : new SendTarget.QueuePerMessage(
                        first.topic(),
                        null,
                        partitions.stream().mapToInt(Partition::id).toArray(),
                        messages.get(0).routeSize());
        return send(target, messages, Map.of(), "", stored -> {
            List<SendReceipt> receipts = new ArrayList<>(stored.count());
            for (int i = 0; i < stored.count(); i++) {
                receipts.add(receipt(first, messages.get(i), stored, i));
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
        return send(target(partition, message), List.of(message), added, producerGroup, result);
    }

    private <T> CompletableFuture<T> send(
            SendTarget target,
            List<OutgoingMessage> messages,
            Map<String, String> added,
            String producerGroup,
            Function<StoredMessages, T> result) {
        EmbeddedSendFuture<T> future = new EmbeddedSendFuture<>(result);
        EmbeddedClient client = node.client();
        var request = new ProduceRequest(
                new EmbeddedMessageSource(messages, added, client.shard().timeMs()),
                target,
                StoreOptions.STANDARD.with(options(messages.get(0))).withProducerGroup(producerGroup));
        client.messaging().send(client, client.shard(), request, future);
        return future;
    }

    private static SendTarget target(Partition partition, OutgoingMessage first) {
        return SendTarget.of(partition.topic(), null, partition.id(), first.routeSize());
    }

    /** No response is lost within a process, so only a relay, which sends stored messages, repeats a request. */
    private static SendOptions options(OutgoingMessage first) {
        return first.original() == null ? first.options().withoutRequestId() : first.options();
    }

    static SendReceipt receipt(Partition partition, OutgoingMessage message, StoredMessages stored, int i) {
        if (stored.jobOutcome() != null) {
            return OutgoingMessage.jobReceipt(message.id(), partition.topic(), stored.jobOutcome());
        }
        return new SendReceipt(
                message.id(),
                new Partition(partition.topic(), partition.broker(), stored.queueId(i)),
                stored.offset(i),
                RecallHandles.of(stored));
    }
}
