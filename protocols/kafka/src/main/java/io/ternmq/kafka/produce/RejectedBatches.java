package io.ternmq.kafka.produce;

import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.protocol.send.ProducerSequence;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;

/**
 * Recognizes the batch with which an idempotent producer starts again after a rejection. A shard that does not know a
 * producer cannot tell whether its state has expired or its first batch was overtaken. It rejects the batch, and accepts
 * the retry, since producers retry their oldest batch first. Confined to the connection's event loop.
 */
final class RejectedBatches {
    /** Beyond this many, the oldest is forgotten, which costs its producer another retry. */
    private static final int PARTITIONS_MAX = 1_024;

    /** For each partition with a rejection since its last success: the rejected batch, or the last to arrive since. */
    private final Map<Partition, ProducerSequence> latest = new LinkedHashMap<>();

    /** Holds a hash instead of the name, which a client chooses and may be long. */
    private record Partition(UUID topicHash, int index, long producerId, int epoch) {
        Partition(String topic, int index, ProducerSequence sequence) {
            this(
                    UUID.nameUUIDFromBytes(topic.getBytes(StandardCharsets.UTF_8)),
                    index,
                    sequence.producerId(),
                    sequence.epoch());
        }
    }

    /** Returns whether the producer has gone back to this batch. */
    boolean onArrival(String topic, int index, ProducerSequence sequence) {
        ProducerSequence before =
                latest.isEmpty() ? null : latest.replace(new Partition(topic, index, sequence), sequence);
        return before != null && sequence.first() <= before.first();
    }

    void onResult(String topic, int index, ProducerSequence sequence, KafkaError error) {
        if (error != KafkaError.NONE) {
            latest.putIfAbsent(new Partition(topic, index, sequence), sequence);
        } else if (!latest.isEmpty()) {
            latest.remove(new Partition(topic, index, sequence));
        }
        if (latest.size() > PARTITIONS_MAX) {
            latest.remove(latest.keySet().iterator().next());
        }
    }
}
