/**
 * Admin operations on topics, groups, offsets, messages, dead letters, scheduled messages, transactions and clients.
 * Start at {@link io.ternmq.broker.admin.AdminExecutor}, which runs the requests of every protocol adapter
 * asynchronously.
 */
@NullMarked
package io.ternmq.broker.admin;

import org.jspecify.annotations.NullMarked;
