/**
 * The admin interface of a queue in a database. Start at {@link io.ternmq.jdbc.admin.DatabaseAdmin}.
 *
 * <p>The log tables have no index but their primary key, because another would slow down every send. So each query
 * here reads a range of offsets, and each search has a limit on the rows that it examines.
 */
@NullMarked
package io.ternmq.jdbc.admin;

import org.jspecify.annotations.NullMarked;
