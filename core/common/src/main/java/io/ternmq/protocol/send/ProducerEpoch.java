package io.ternmq.protocol.send;

/** One incarnation of a transactional producer. */
public record ProducerEpoch(long id, int epoch) {}
