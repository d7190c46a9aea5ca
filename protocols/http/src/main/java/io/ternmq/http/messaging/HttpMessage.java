package io.ternmq.http.messaging;

import io.ternmq.protocol.message.PropertyNames;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A message to be sent.
 *
 * @param body must not be modified
 * @param properties keyed by their protocol names
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record HttpMessage(byte[] body, Map<String, String> properties) {
    /**
     * Returns the key that selects the shard: the ordering key, or else the message id, so that a retry reaches the
     * same shard. Null if any shard will do.
     */
    @Nullable
    String routingKey() {
        String orderingKey = properties.get(PropertyNames.SHARDING_KEY);
        return orderingKey == null ? properties.get(PropertyNames.UNIQUE_KEY) : orderingKey;
    }

    /** Returns this message with the given id, unless it already has one. */
    HttpMessage withIdIfAbsent(String id) {
        Map<String, String> named = new LinkedHashMap<>(properties);
        return named.putIfAbsent(PropertyNames.UNIQUE_KEY, id) == null ? new HttpMessage(body, named) : this;
    }
}
