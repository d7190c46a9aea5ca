package io.ternmq.admin;

/** The id and location of a message that an admin operation has sent. */
public record SentMessage(String id, @Name String topic, int partition, long offset) {}
