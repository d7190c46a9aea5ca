/**
 * Checkpoints of the indexes and the state, which shorten the replay after a restart. Start at {@link Checkpoints} for
 * the files, and at {@link CheckpointProducer} for their content.
 */
@NullMarked
package io.ternmq.log.checkpoint;

import org.jspecify.annotations.NullMarked;
