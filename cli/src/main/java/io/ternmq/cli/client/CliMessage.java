package io.ternmq.cli.client;

import java.util.Map;

/**
 * A message to send.
 *
 * @param properties tag, keys, delay level and user properties, by RocketMQ's names; a unique key among them is kept
 * @param body at least one byte; not copied
 */
@SuppressWarnings("ArrayRecordComponent") // messages are sent, never compared
public record CliMessage(String topic, Map<String, String> properties, byte[] body) {}
