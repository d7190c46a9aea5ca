package io.ternmq.cli.client;

import java.util.Map;

/**
 * A message to send.
 *
 * @param properties the tag, keys, delay level and user properties, under RocketMQ's property names. If they include a
 *     unique key, it is used as the message id instead of a generated id.
 * @param body not copied
 */
@SuppressWarnings("ArrayRecordComponent") // messages are never compared, so an array component is safe
public record CliMessage(String topic, Map<String, String> properties, byte[] body) {}
