/**
 * Transactional messages. A half message waits in an unreadable queue until its producer ends the transaction:
 * <pre>
 *   send        half message + HalfPrepared                    one command
 *   commit      copy in the destination queue + HalfDecided    one command
 *   rollback    HalfDecided
 *   timeout     HalfChecked, then a check is sent to a producer; repeated up to a limit
 *   limit       copy for operators + HalfDecided               one command
 *   retention   copy at the log's end + HalfCarried            one command
 * </pre>
 * A crash therefore leaves a half message either pending or ended, never lost and never both. Start at
 * {@link io.ternmq.shard.transaction.Transactions}.
 */
@NullMarked
package io.ternmq.shard.transaction;

import org.jspecify.annotations.NullMarked;
