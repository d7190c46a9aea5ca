package io.ternmq.admin;

/** The id and location of a message sent by the internal producer. */
public record SentMessage(String id, @Name String topic, int partition, long offset) {}
