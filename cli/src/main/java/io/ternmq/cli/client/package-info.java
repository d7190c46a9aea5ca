/**
 * The admin requests that the public API does not cover, and messages with all their system properties, as operators
 * need them. Everything uses the client library: its connections, routes, offsets, reads, sends and group membership.
 * <pre>
 *   commands ──► MessageSender  MessageSearch  Redriver  CliConsumer  TopicAdminClient  …
 *                     └──────────────┴──────┬──────┴──────────┴──────────────┘
 *                                     AdminConnection ──► module client
 * </pre>
 * Start at {@link io.ternmq.cli.client.AdminConnection}.
 */
@NullMarked
package io.ternmq.cli.client;

import org.jspecify.annotations.NullMarked;
