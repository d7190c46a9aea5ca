/**
 * The backends under the API: an in-process shard or a remote server. An {@link io.ternmq.engine.Engine} deals with
 * partitions, leases and offsets, not with handlers; {@code io.ternmq.runtime} implements the API on top of it.
 */
@NullMarked
package io.ternmq.engine;

import org.jspecify.annotations.NullMarked;
