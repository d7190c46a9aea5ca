/**
 * The shard's control records: every durable state change other than a message.
 * {@link io.ternmq.shard.record.ControlRecord} lists the kinds. Each record's {@code encode} method defines its
 * layout, which must never change.
 */
@NullMarked
package io.ternmq.shard.record;

import org.jspecify.annotations.NullMarked;
