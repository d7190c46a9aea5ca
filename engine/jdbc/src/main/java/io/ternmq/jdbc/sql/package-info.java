/**
 * Database connections and SQL dialects. Start at {@link io.ternmq.jdbc.sql.Session}.
 *
 * <p>Each transaction is a single statement, or a single call of a function or procedure. The database thus never
 * waits for the client in the middle of a transaction, so a stalled process holds no lock.
 */
@NullMarked
package io.ternmq.jdbc.sql;

import org.jspecify.annotations.NullMarked;
