/**
 * Admin operations on topics, groups, offsets, messages, dead letters, scheduled messages, transactions and clients.
 * Start at {@link io.ternmq.broker.admin.AdminExecutor}, which the node calls for each shard that it leads.
 */
@NullMarked
package io.ternmq.broker.admin;

import org.jspecify.annotations.NullMarked;
