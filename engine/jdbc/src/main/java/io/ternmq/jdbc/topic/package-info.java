/** This process's view of topics, partitions and groups. Start at {@link io.ternmq.jdbc.topic.JdbcTopics}. */
@NullMarked
package io.ternmq.jdbc.topic;

import org.jspecify.annotations.NullMarked;
