/** This process's view of topics, partitions and groups. Start at {@link io.ternmq.jdbc.topic.Topics}. */
@NullMarked
package io.ternmq.jdbc.topic;

import org.jspecify.annotations.NullMarked;
