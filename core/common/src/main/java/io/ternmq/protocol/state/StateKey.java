package io.ternmq.protocol.state;

/** The key of a row whose value is a {@code V}. Create it with {@link StateType#key}. */
public record StateKey<V>(StateType<V> type, StateId id) {
    public String name(int index) {
        return id.names().get(index);
    }
}
