package io.ternmq.admin;

/**
 * A message search by key or tag.
 *
 * @param key a message key or unique key
 * @param fromMs the earliest store time, inclusive, in epoch milliseconds
 * @param toMs the latest store time, inclusive
 */
public record MessageKeyQuery(@Name String topic, boolean byTag, String key, long fromMs, long toMs, int countMax) {}
