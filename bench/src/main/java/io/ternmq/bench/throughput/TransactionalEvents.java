package io.ternmq.bench.throughput;

import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Sends events in transactions with Kafka's client. A failed send fails its commit. Not thread-safe. */
final class TransactionalEvents implements AutoCloseable {
    private static final int SMALL_RECORDS = 10;
    private static final long COMMIT_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int BACKLOG_RECORDS = 1_000;
    private static final int ABORT_EVERY = 10;

    private final KafkaProducer<byte[], byte[]> producer;
    private final List<ProducerRecord<byte[], byte[]>> events;
    private int next;

    TransactionalEvents(String address, String id, String compression, List<ProducerRecord<byte[], byte[]>> events) {
        this.events = events;
        Map<String, Object> settings = Map.ofEntries(
                Map.entry("bootstrap.servers", address),
                Map.entry("transactional.id", id),
                Map.entry("compression.type", compression),
                Map.entry("linger.ms", 20),
                Map.entry("batch.size", 65_536),
                // The default would measure a pause whenever the previous transaction is still ending.
                Map.entry("retry.backoff.ms", 1));
        producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
        producer.initTransactions();
    }

    /** Returns the number of transactions. */
    long commitSmallUntil(long deadlineNs) {
        long count = 0;
        for (; System.nanoTime() - deadlineNs < 0; count++) {
            producer.beginTransaction();
            send(SMALL_RECORDS);
            producer.commitTransaction();
        }
        return count;
    }

    /** Returns the number of records. */
    long commitPeriodicallyUntil(long deadlineNs) {
        long count = 0;
        while (System.nanoTime() - deadlineNs < 0) {
            producer.beginTransaction();
            for (long startNs = System.nanoTime(); System.nanoTime() - startNs < COMMIT_INTERVAL_NS; ) {
                send(SMALL_RECORDS);
                count += SMALL_RECORDS;
            }
            producer.commitTransaction();
        }
        return count;
    }

    /** Aborts a tenth of the transactions, and returns the number of committed records. */
    long writeBacklog(int transactions) {
        long count = 0;
        for (int i = 0; i < transactions; i++) {
            producer.beginTransaction();
            send(BACKLOG_RECORDS);
            if (i % ABORT_EVERY == 1) {
                producer.flush(); // an abort would drop the unsent records
                producer.abortTransaction();
            } else {
                producer.commitTransaction();
                count += BACKLOG_RECORDS;
            }
        }
        return count;
    }

    private void send(int count) {
        for (int i = 0; i < count; i++) {
            var unused = producer.send(events.get(next));
            next = (next + 1) % events.size();
        }
    }

    @Override
    public void close() {
        producer.close();
    }
}
