/**
 * The network engine for {@code tern://host:port[,host:port…]}, the addresses of TernMQ or RocketMQ name servers.
 * <pre>
 *   TernProvider ──► ServerEngine ─┬─ send         producing, with opportunistic batching
 *                                  ├─ lease        receive, acknowledge, renew
 *                                  ├─ offset       reads by offset, committed offsets
 *                                  ├─ member       heartbeats, group membership
 *                                  ├─ transaction, reply, admin
 *                                  └─ route        topic routes
 *                                        └─ wire   connections
 * </pre>
 */
@NullMarked
package io.ternmq.client;

import org.jspecify.annotations.NullMarked;
