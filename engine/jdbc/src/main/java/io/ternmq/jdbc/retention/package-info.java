/**
 * Holds, retention per topic and purges, on log tables that all topics share. Messages are deleted by advancing a partition's
 * first offset in {@code tern_part}; their rows go later. Start at {@link io.ternmq.jdbc.retention.TopicExpiry}.
 */
@NullMarked
package io.ternmq.jdbc.retention;

import org.jspecify.annotations.NullMarked;
