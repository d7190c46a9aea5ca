/**
 * Reads by offset, and committed offsets. Start at {@link io.ternmq.client.offset.PullClient} and
 * {@link io.ternmq.client.offset.OffsetClient}.
 */
@NullMarked
package io.ternmq.client.offset;

import org.jspecify.annotations.NullMarked;
