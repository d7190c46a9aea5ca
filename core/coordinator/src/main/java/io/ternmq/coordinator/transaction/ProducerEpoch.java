package io.ternmq.coordinator.transaction;

/** One incarnation of a transactional producer. */
public record ProducerEpoch(long id, int epoch) {}
