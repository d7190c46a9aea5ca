package io.ternmq.jdbc.outbox;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ternmq.jdbc.state.SharedState;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/**
 * The leases with which one instance at a time relays a topic. They only avoid duplicates: two relays would each send a
 * key's messages in order. Runs on the thread that holds the connection.
 */
final class OutboxLeases {

    private final SharedState state;
    private final Duration time;
    private final Set<String> held = new HashSet<>();

    OutboxLeases(SharedState state, Duration time) {
        this.state = state;
        this.time = time;
    }

    /** A topic's name can be longer than a lease's. */
    static String name(String topic) {
        return "outbox " + UUID.nameUUIDFromBytes(topic.getBytes(UTF_8));
    }

    /**
     * Takes or renews leases, and releases all others.
     *
     * @param wanted as {@link SenderList#relayableByLease} returns them. Without the first, none is taken
     * @return the topics to relay
     */
    List<String> renew(Connection connection, Map<String, List<String>> wanted) throws SQLException {
        Set<String> renewed = new HashSet<>();
        List<String> topics = new ArrayList<>();
        for (Map.Entry<String, List<String>> each : wanted.entrySet()) {
            String lease = name(each.getKey());
            if (state.acquire(connection, lease, time)) {
                held.add(lease);
                renewed.add(lease);
                topics.addAll(each.getValue());
            } else if (renewed.isEmpty()) {
                break;
            }
        }
        for (String lease : Set.copyOf(held)) {
            if (!renewed.contains(lease)) {
                state.release(connection, lease);
                held.remove(lease);
            }
        }
        return topics;
    }
}
