package io.ternmq.checker.client;

import java.util.Locale;

/** How Kafka's producers compress. */
public enum Codec {
    NONE,
    GZIP,
    SNAPPY,
    LZ4,
    ZSTD;

    /** Number 1 gets the producers' default, which is no compression. */
    public static Codec inTurn(long number) {
        return values()[Math.floorMod(number - 1, values().length)];
    }

    String setting() {
        return name().toLowerCase(Locale.ROOT);
    }
}
