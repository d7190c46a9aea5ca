/**
 * The queue in the database that a team has: many processes share its tables, and nothing else runs. Start at
 * {@link io.ternmq.jdbc.JdbcProvider}.
 *
 * <pre>
 *   application threads      one thread each                         the database
 *   send               ──►   append: what waits, in one batch   ──►  log tables, which only grow
 *   take, ack          ◄─►   in memory: who has what
 *                      ◄──   read: new messages for all         ◄──
 *                            note: how groups stand, each second ──► one row a group and partition
 * </pre>
 *
 * <p>A message that is handled causes no UPDATE and no DELETE: these make tables of jobs slow under a long transaction.
 */
@NullMarked
package io.ternmq.jdbc;

import org.jspecify.annotations.NullMarked;
