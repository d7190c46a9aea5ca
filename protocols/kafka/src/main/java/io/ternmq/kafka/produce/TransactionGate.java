package io.ternmq.kafka.produce;

import io.ternmq.coordinator.transaction.CoordinatedTransactions;
import io.ternmq.coordinator.transaction.TransactionReply;
import io.ternmq.coordinator.transaction.TransactionRequest;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.connection.KafkaConnection;
import io.ternmq.kafka.transaction.TransactionReplies;
import io.ternmq.protocol.send.ProducerEpoch;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Gets the coordinator's consent to a connection's transactional batches. The producer id must belong to the
 * transactional id that the client has a right to. From version 12 on, a batch also adds its partition to the
 * transaction (KIP-890). A consent is reused until the epoch changes. Confined to the connection's event loop.
 */
final class TransactionGate {
    // The first versions of Produce with a feature.
    private static final int KNOWS_ABORTABLE = 11;
    private static final int ADDS_PARTITIONS = 12;

    private final KafkaConnection client;
    private final CoordinatedTransactions transactions;
    private final Runnable onReply;

    /** The permits of the current sender, by topic and partition. */
    private final Map<Map.Entry<String, Integer>, Permit> permits = new HashMap<>();

    private @Nullable Sender current;
    private @Nullable Sender verified;
    private @Nullable Permit unsent;

    /** @param version of the Produce request */
    record Sender(String transactionalId, ProducerEpoch producer, int version) {}

    /** One request to the coordinator, and its outcome. */
    static final class Permit {
        private final Sender sender;
        private final Map<String, Set<Integer>> partitions = new HashMap<>();
        private final Set<Integer> shards = new HashSet<>();
        private boolean isOwnerKnown;
        private boolean isRenewal;
        private boolean isAnswered;
        private KafkaError error = KafkaError.NONE;
        private String detail = "";

        private Permit(Sender sender) {
            this.sender = sender;
        }

        private void add(ArrivedBatch batch) {
            partitions
                    .computeIfAbsent(batch.topic().name(), name -> new HashSet<>())
                    .add(batch.partition());
            shards.add(batch.topic().shard(batch.partition()));
        }

        /**
         * A batch for the coordinator's own shard follows the request at once, so that the two share an fsync. If the
         * request fails, the shard rejects the batch.
         */
        boolean holdsBack(ArrivedBatch batch) {
            return !isAnswered && !(isOwnerKnown && batch.topic().shard(batch.partition()) == 0);
        }

        /** Fails the batch and returns true if the coordinator has refused. */
        boolean rejects(ArrivedBatch batch) {
            if (error != KafkaError.NONE) {
                batch.fail(error, detail);
            }
            return error != KafkaError.NONE;
        }
    }

    TransactionGate(KafkaConnection client, CoordinatedTransactions transactions, Runnable onReply) {
        this.client = client;
        this.transactions = transactions;
        this.onReply = onReply;
    }

    /** Call {@link #flush} after the last batch of a request. */
    Permit permit(Sender sender, ArrivedBatch batch) {
        if (!sender.equals(current)) {
            flush();
            permits.clear();
            current = sender;
        }
        Map.Entry<String, Integer> partition = Map.entry(batch.topic().name(), batch.partition());
        Permit known = permits.get(partition);
        if (known != null && known.error == KafkaError.NONE) {
            return known;
        }
        Permit permit = unsent == null ? new Permit(sender) : unsent;
        permit.isOwnerKnown = verified != null
                && verified.transactionalId.equals(sender.transactionalId)
                && verified.producer.id() == sender.producer.id();
        permit.add(batch);
        permits.put(partition, permit);
        unsent = permit;
        return permit;
    }

    void flush() {
        Permit permit = unsent;
        unsent = null;
        if (permit != null) {
            send(permit);
        }
    }

    /**
     * Asks again after a shard has found no open transaction, because only the coordinator knows whether the producer is
     * fenced. Returns null if it has already done so for this batch.
     */
    @Nullable
    Permit renew(Permit outdated, ArrivedBatch batch) {
        if (outdated.isRenewal) {
            return null;
        }
        var permit = new Permit(outdated.sender);
        permit.isRenewal = true;
        permit.add(batch);
        flush();
        unsent = permit;
        return permit;
    }

    private void send(Permit permit) {
        Sender sender = permit.sender;
        TransactionRequest<Boolean> request = sender.version >= ADDS_PARTITIONS
                ? new TransactionRequest.AddPartitions(
                        sender.transactionalId, sender.producer, permit.partitions, permit.shards)
                : new TransactionRequest.VerifyProducer(sender.transactionalId, sender.producer);
        transactions.call(
                client,
                request,
                reply -> client.guard(() -> {
                    answer(permit, reply);
                    onReply.run();
                }));
    }

    private void answer(Permit permit, TransactionReply<Boolean> reply) {
        KafkaError error = TransactionReplies.error(client, reply, false);
        permit.isAnswered = true;
        permit.detail = reply.detail();
        if (error != KafkaError.NONE) {
            // As in Kafka, because not every producer retries a batch after an error of the coordinator.
            permit.error = error == KafkaError.COORDINATOR_NOT_AVAILABLE ? KafkaError.NOT_ENOUGH_REPLICAS : error;
        } else if (permit.isRenewal && permit.sender.version < ADDS_PARTITIONS) {
            permit.error = permit.sender.version >= KNOWS_ABORTABLE
                    ? KafkaError.TRANSACTION_ABORTABLE
                    : KafkaError.INVALID_TXN_STATE;
            permit.detail = "the partition has not been added to an ongoing transaction";
        } else {
            verified = permit.sender;
        }
    }
}
