package io.ternmq.engine;

import java.util.List;

/**
 * The result of a read.
 *
 * @param messages in offset order; empty if none arrived in time
 * @param nextOffset the offset for the next read
 */
public record ReadResponse(List<StoredMessage> messages, long nextOffset) {}
