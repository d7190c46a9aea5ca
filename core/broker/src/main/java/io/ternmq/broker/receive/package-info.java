/**
 * The consume path shared by all protocol adapters. An adapter supplies the client and the request, collects the
 * records and encodes the response. Authorization, queue ownership, throttling, long polling, the choice of reading
 * thread and filtering happen here.
 * <pre>
 *   by offset   pull ──► owns the queue? ──► has messages? ──► read ─┬─ records ──► response
 *                 ▲                        long poll in the shard ◄──┴─ no match
 *   by lease    receive ──► long poll in the shard ──► read ─┬─ some match ──► response
 *                 ▲                                          │  the rest are acknowledged, released or forwarded
 *                 └──────────────────────────────────────────┴─ no match
 * </pre>
 * Start at {@link io.ternmq.broker.receive.ConsumeService}.
 */
@NullMarked
package io.ternmq.broker.receive;

import org.jspecify.annotations.NullMarked;
