package io.ternmq.cli.client;

import java.util.Map;

/**
 * A message to send.
 *
 * @param properties tag, keys, delay level and user properties, by RocketMQ's names
 * @param body at least one byte; not copied
 * @param flag the application-defined flag
 * @param sysFlag RocketMQ's compression bits; 0 if uncompressed
 */
@SuppressWarnings("ArrayRecordComponent") // messages are sent, never compared
public record CliMessage(String topic, Map<String, String> properties, byte[] body, int flag, int sysFlag) {
    /** Creates an uncompressed message. A unique key among the properties is kept. */
    public CliMessage(String topic, Map<String, String> properties, byte[] body) {
        this(topic, properties, body, 0, 0);
    }
}
