package io.ternmq.protocol.legacy;

import java.util.List;

/** Reads the text in which feature level 2 stored the values of one kind of state. Later levels keep such rows. */
public interface LegacyText<V> {
    /** @param names those of the row's key */
    V parse(List<String> names, String text);
}
