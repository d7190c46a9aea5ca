package io.ternmq.admin.definition;

/**
 * What a change deletes.
 *
 * @param messages the stored, delayed or unconsumed messages; an upper bound if the text says so
 */
public record Loss(long messages, String text) {}
