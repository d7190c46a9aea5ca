/**
 * Relays the messages of an outbox from {@code tern_waiting} to a queue elsewhere. Start at
 * {@link io.ternmq.jdbc.outbox.OutboxRelay}.
 */
@NullMarked
package io.ternmq.jdbc.outbox;

import org.jspecify.annotations.NullMarked;
