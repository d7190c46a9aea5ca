package io.ternmq.checker.client;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.errors.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Kafka's transactional producer. After any exception, close it and start another. Not thread-safe. */
public final class TransactionalProducer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionalProducer.class);

    private final KafkaClient kafka;
    private final KafkaProducer<String, String> producer;
    private final Duration timeout;

    /** Returns once the earlier producers with this transactional id are fenced. */
    public TransactionalProducer(KafkaClient kafka, String id, Duration timeout, Codec codec) {
        this.kafka = kafka;
        this.timeout = timeout;
        producer = kafka.producer(
                codec,
                Map.of(
                        "transactional.id",
                        id,
                        "transaction.timeout.ms",
                        (int) timeout.toMillis(),
                        "enable.metrics.push",
                        false));
        try {
            untilAnswered(producer::initTransactions);
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    public Duration timeout() {
        return timeout;
    }

    public void begin() {
        producer.beginTransaction();
    }

    /**
     * Starts a send, and returns a call that waits for its receipt.
     *
     * @param slot selects the partition; consecutive ones are in different shards, if there are several
     */
    public Callable<Client.Receipt> send(String topic, int slot, String key, String body) {
        int partition = slot % producer.partitionsFor(topic).size();
        String name = kafka.name(topic, partition);
        Future<RecordMetadata> sent = producer.send(new ProducerRecord<>(topic, partition, key, body));
        return () -> new Client.Receipt(name, sent.get().offset(), "");
    }

    public void sendOffsets(TransactionalConsumer.Inputs inputs) {
        producer.sendOffsetsToTransaction(inputs.offsets(), inputs.group());
    }

    /** Throws only if the server has rejected it. */
    public void end(boolean commits) {
        untilAnswered(commits ? producer::commitTransaction : producer::abortTransaction);
    }

    private static void untilAnswered(Runnable call) {
        while (true) {
            try {
                call.run();
                return;
            } catch (TimeoutException e) {
                LOG.info("The coordinator did not answer, retrying: {}", e.toString());
            }
        }
    }

    /** Leaves an open transaction open, as a crash does. */
    @Override
    public void close() {
        producer.close(Duration.ZERO);
    }
}
