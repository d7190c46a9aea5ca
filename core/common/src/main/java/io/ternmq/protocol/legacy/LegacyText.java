package io.ternmq.protocol.legacy;

import java.util.List;

/** The text in which feature level 2, and a database queue, store the values of one kind of state. */
public interface LegacyText<V> {
    String format(V value);

    /** @param names those of the row's key */
    V parse(List<String> names, String text);
}
