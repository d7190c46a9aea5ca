package io.ternmq.admin;

/**
 * A message search by key or tag.
 *
 * @param byTag whether {@code key} is a tag
 * @param key a message key or unique key
 * @param fromMs the earliest store time, inclusive, in epoch milliseconds
 * @param toMs the latest store time, inclusive
 * @param countMax the maximum number of results
 */
public record MessageKeyQuery(@Name String topic, boolean byTag, String key, long fromMs, long toMs, int countMax) {}
