package io.ternmq.shard.dedup;

import io.ternmq.protocol.member.Connection;
import java.util.IdentityHashMap;
import java.util.function.IntSupplier;
import org.agrona.collections.Int2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/** Assigns numbers to connections and evicts closed ones. Shard thread only. */
final class Senders {
    private static final int CLEAN_AT_MIN = 1_024;

    private final IdentityHashMap<Connection, Integer> numbers = new IdentityHashMap<>();
    private final Int2ObjectHashMap<Connection> connections = new Int2ObjectHashMap<>();
    private final IntSupplier newNumber;
    private int cleanAt = CLEAN_AT_MIN;

    /** @param newNumber supplies numbers starting at 1 */
    Senders(IntSupplier newNumber) {
        this.newNumber = newNumber;
    }

    /** Returns the connection's number. A null connection gets a number that always counts as disconnected. */
    int number(@Nullable Connection connection) {
        if (connection == null) {
            return RecentSends.OTHER_NODE;
        }
        Integer known = numbers.get(connection);
        if (known != null) {
            return known;
        }
        if (numbers.size() >= cleanAt) {
            numbers.keySet().removeIf(each -> !each.isOpen());
            connections.values().removeIf(each -> !each.isOpen());
            cleanAt = Math.max(CLEAN_AT_MIN, 2 * numbers.size());
        }
        int number = newNumber.getAsInt();
        numbers.put(connection, number);
        connections.put(number, connection);
        return number;
    }

    boolean isConnected(int number) {
        Connection connection = connections.get(number);
        return connection != null && connection.isOpen();
    }
}
