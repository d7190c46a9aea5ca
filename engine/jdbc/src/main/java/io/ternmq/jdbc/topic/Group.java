package io.ternmq.jdbc.topic;

import java.util.Map;

/**
 * A consumer group.
 *
 * @param id its database id; never reused
 * @param attempts the maximum number of deliveries of a message, unless a consumer sets a higher limit
 */
public record Group(int id, String name, int attempts, Map<String, String> attributes) {

    /** The attribute that is {@code true} while the group receives nothing. */
    public static final String PAUSED = "paused";

    /** The attribute that is {@code true} if the group leases the messages of an ordering group one at a time. */
    public static final String ORDERED = "ordered";

    public Group {
        attributes = Map.copyOf(attributes);
    }

    public boolean isOrdered() {
        return attributes.containsKey(ORDERED);
    }

    public boolean isPaused() {
        return attributes.containsKey(PAUSED);
    }
}
