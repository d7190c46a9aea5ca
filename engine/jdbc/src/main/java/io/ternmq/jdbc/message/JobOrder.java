package io.ternmq.jdbc.message;

import io.ternmq.protocol.message.OrderingKey;
import io.ternmq.protocol.message.PropertyNames;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Stores a keyed job's {@linkplain OrderingKey#markJob implied ordering key} as an explicit one. Every release that
 * shares the tables must find the job under the same key if it takes over a partition with parked keys.
 */
public final class JobOrder {
    private JobOrder() {}

    static Map<String, String> stored(Map<String, String> properties) {
        if (!properties.containsKey(PropertyNames.JOB_KEY) && !OrderingKey.isMarkedJob(properties)) {
            return properties;
        }
        Map<String, String> stored = new LinkedHashMap<>(properties);
        OrderingKey.markJob(stored);
        stored.put(PropertyNames.SHARDING_KEY, OrderingKey.of(stored));
        return stored;
    }

    /** Parses a row's properties, without the ordering key that the sender has not set. */
    public static Map<String, String> read(String props) {
        Map<String, String> properties = PropertiesJson.read(props);
        if (OrderingKey.isMarkedJob(properties)) {
            properties.remove(PropertyNames.SHARDING_KEY);
        }
        return properties;
    }
}
