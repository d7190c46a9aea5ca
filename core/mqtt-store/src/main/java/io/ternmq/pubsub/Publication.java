package io.ternmq.pubsub;

import io.ternmq.protocol.message.HostAddress;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A message to publish, with the state that is stored atomically with it.
 *
 * @param name the MQTT topic name; messages with the same name stay in order
 * @param topic the broker topic that stores it; see {@link TopicMapping}
 * @param payload must not be modified afterwards
 * @param properties the record's properties; must not be modified afterwards
 * @param retains whether the message replaces the name's retained message; an empty payload removes the retained
 *     message
 * @param receipt the key of a key-value row to store with the message, so that a repeated publication can be detected;
 *     null for none
 * @param isDue whether the message is a delayed one, which its topic has accepted earlier
 */
@SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
public record Publication(
        String name,
        String topic,
        byte[] payload,
        Map<String, String> properties,
        boolean retains,
        @Nullable String receipt,
        HostAddress bornHost,
        long bornMs,
        boolean isDue) {}
