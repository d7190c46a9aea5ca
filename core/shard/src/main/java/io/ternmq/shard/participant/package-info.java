/** A shard's part in Kafka's transactions. Start at {@link io.ternmq.shard.participant.Participant}. */
@NullMarked
package io.ternmq.shard.participant;

import org.jspecify.annotations.NullMarked;
