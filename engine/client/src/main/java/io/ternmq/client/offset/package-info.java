/**
 * Reads by offset, and committed offsets. Start at {@link io.ternmq.client.offset.Reading} and
 * {@link io.ternmq.client.offset.Offsets}.
 */
@NullMarked
package io.ternmq.client.offset;

import org.jspecify.annotations.NullMarked;
