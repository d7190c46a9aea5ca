/** The numbers of a topic's partitions across shards, and the rules of ordered consumption that engines share. */
@NullMarked
package io.ternmq.protocol.partition;

import org.jspecify.annotations.NullMarked;
