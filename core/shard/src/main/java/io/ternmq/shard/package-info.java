/**
 * The shard: a deterministic state machine over its commit log.
 *
 * <p>Commands arrive through a mailbox and produce log records. This package does no direct network or file I/O.
 */
@NullMarked
package io.ternmq.shard;

import org.jspecify.annotations.NullMarked;
