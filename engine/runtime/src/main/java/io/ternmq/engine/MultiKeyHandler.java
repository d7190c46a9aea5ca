package io.ternmq.engine;

import io.ternmq.BatchHandler;

/**
 * An ordered consumer's handler whose batches may hold several ordering keys. It keeps the order of each key itself, and
 * a failure stops only that key.
 */
public interface MultiKeyHandler extends BatchHandler {}
