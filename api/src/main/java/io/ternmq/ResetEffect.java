package io.ternmq;

/**
 * What a reset of a group's offsets changes.
 *
 * @param redelivered the number of consumed messages that are delivered again
 * @param skipped the number of waiting messages that are never delivered
 */
public record ResetEffect(long redelivered, long skipped) {}
