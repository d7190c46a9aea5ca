package io.ternmq.protocol.legacy;

/** A {@link LegacyText} that is still written, in a database queue, in the pages of MQTT sessions or between nodes. */
public interface TextForm<V> extends LegacyText<V> {
    String format(V value);
}
