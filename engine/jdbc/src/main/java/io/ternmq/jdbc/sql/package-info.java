/**
 * Database connections and SQL dialects. Start at {@link io.ternmq.jdbc.sql.Session}.
 *
 * <p>No transaction waits for its client: each is one statement, or one call of a function or procedure. So a stalled
 * process holds no lock.
 */
@NullMarked
package io.ternmq.jdbc.sql;

import org.jspecify.annotations.NullMarked;
