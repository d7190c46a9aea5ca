/** Admin operations across all brokers of a cluster. Start at {@link io.ternmq.client.admin.RemotingAdmin}. */
@NullMarked
package io.ternmq.client.admin;

import org.jspecify.annotations.NullMarked;
