/**
 * The shard's control records: every durable state change other than a message.
 * {@link io.ternmq.shard.record.ControlRecord} lists the kinds, and {@code docs/storage-format.md} describes their
 * encoding.
 */
@NullMarked
package io.ternmq.shard.record;

import org.jspecify.annotations.NullMarked;
