package io.ternmq.jdbc.topic;

/**
 * A consumer group.
 *
 * @param id its database id; never reused
 * @param attempts the maximum number of deliveries of a message, unless a consumer sets a higher limit
 */
public record Group(int id, String name, int attempts) {}
