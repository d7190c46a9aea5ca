package io.ternmq.protocol.send;

/**
 * One transaction of a Kafka producer.
 *
 * @param number higher than that of the producer's earlier transactions
 * @param startMs epoch milliseconds
 */
public record ProducerTransaction(String transactionalId, long producerId, int epoch, long number, long startMs) {}
