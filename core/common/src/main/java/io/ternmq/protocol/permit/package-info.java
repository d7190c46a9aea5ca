/**
 * Makes the limits of a fair key hold for a whole group, although several <em>holders</em> deliver its messages. A
 * holder is a shard, or one topic in one process of a database queue.
 *
 * <p>A holder needs a <em>permit</em> for each leased message of a key with a concurrency limit, and can reuse it. It
 * spends a <em>token</em> for each delivery of a key with a rate. It borrows both from the group's one ledger:
 * <pre>
 *   PermitHolder ── PermitReport: what I hold and want, for all my keys ──► PermitLedger
 *                ◄─ PermitGrant: what you may hold from now on ───────────
 * </pre>
 * The ledger counts an increase when it grants it, but a decrease only when the holder reports it. It therefore never
 * counts less than a holder has, whichever reports and grants are lost, delayed or repeated.
 *
 * <p>The classes have no threads, clocks or I/O. Start at {@link io.ternmq.protocol.permit.KeyAccount}, which has the
 * lending rule.
 */
@NullMarked
package io.ternmq.protocol.permit;

import org.jspecify.annotations.NullMarked;
