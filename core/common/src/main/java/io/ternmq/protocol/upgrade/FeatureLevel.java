package io.ternmq.protocol.upgrade;

/**
 * The set of formats that a server or cluster may write. Above {@link #OLDEST_SERVED}, it rises only when an operator
 * finalizes an upgrade, so that the previous version can open the data until then. Code asks for a {@link Feature}, and
 * not for a level.
 */
public enum FeatureLevel {
    /** The formats of version 0.1. */
    V0_1(2),
    /** The formats of version 0.2. */
    V0_2(3),
    /** The formats of version 0.3. */
    V0_3(4),
    /** The formats of version 0.4. */
    V0_4(5),
    /** The formats of version 0.5. */
    V0_5(6),
    /** The formats of version 0.6. */
    V0_6(7),
    /** The formats of version 0.7. */
    V0_7(8);

    /** The level of data that stores none. */
    public static final FeatureLevel OLDEST = V0_1;

    /** A shard raises older data to this level before it serves. Programs that do not know it are rejected. */
    public static final FeatureLevel OLDEST_SERVED = V0_5;

    public static final FeatureLevel NEWEST = V0_7;

    private final int number;

    FeatureLevel(int number) {
        this.number = number;
    }

    /** @throws IllegalArgumentException if this version has no level of that number */
    public static FeatureLevel of(int number) {
        for (FeatureLevel level : values()) {
            if (level.number == number) {
                return level;
            }
        }
        throw new IllegalArgumentException(
                "feature level: " + number + " (expected: " + OLDEST.number + " to " + NEWEST.number + ")");
    }

    /** Returns the number that is stored, and shown to operators. */
    public int number() {
        return number;
    }

    public boolean isAtLeast(FeatureLevel other) {
        return number >= other.number;
    }

    public boolean has(Feature feature) {
        return isAtLeast(feature.firstLevel());
    }
}
