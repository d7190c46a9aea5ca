/**
 * A message queue in an existing relational database: many processes share its tables, and no broker is needed. Start
 * at {@link io.ternmq.jdbc.JdbcProvider}.
 * <pre>
 *   application threads      one thread each                            the database
 *   send               ──►   append: pending sends, in one batch   ──►  append-only log tables
 *   receive, ack       ◄─►   in memory: in-flight messages
 *                      ◄──   read: new messages for all groups     ◄──
 *                            checkpoint: group state, every second ──►  one row per group and partition
 * </pre>
 *
 * <p>Consuming a message causes no UPDATE or DELETE; those make job tables slow during a long-running transaction.
 */
@NullMarked
package io.ternmq.jdbc;

import org.jspecify.annotations.NullMarked;
