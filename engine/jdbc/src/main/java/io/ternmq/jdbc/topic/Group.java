package io.ternmq.jdbc.topic;

/**
 * A consumer group.
 *
 * @param id its database id; never reused
 * @param attempts the maximum number of deliveries, unless a consumer sets a higher one
 */
public record Group(int id, String name, int attempts) {}
