package io.ternmq.engine;

import java.time.Instant;

/**
 * A message leased to a member.
 *
 * @param deadline when the message becomes visible to other members again
 * @param handle the engine's receipt handle
 */
public record LeasedMessage(StoredMessage message, Instant deadline, Object handle) {}
