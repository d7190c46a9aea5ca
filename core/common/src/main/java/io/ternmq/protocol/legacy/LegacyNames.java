package io.ternmq.protocol.legacy;

import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.upgrade.Feature;
import io.ternmq.protocol.upgrade.FeatureLevel;

/** Rejects, at feature level 2, the stored names that are too long for version 0.1. */
public final class LegacyNames {
    private static final int TOPIC_CHARS_MAX = 127;
    private static final int GROUP_CHARS_MAX = 248;
    private static final int GROUP_TOPIC_CHARS_MAX = 255;

    private LegacyNames() {}

    public static void requireTopic(String stored, FeatureLevel level) {
        boolean isOfGroup = Names.isRetryTopic(stored) || Names.isDeadLetterTopic(stored);
        require("topic", stored, isOfGroup ? GROUP_TOPIC_CHARS_MAX : TOPIC_CHARS_MAX, level);
    }

    public static void requireGroup(String stored, FeatureLevel level) {
        require("group", stored, GROUP_CHARS_MAX, level);
    }

    private static void require(String kind, String stored, int charsMax, FeatureLevel level) {
        if (stored.length() > charsMax) {
            level.require(
                    Feature.LONG_NAMES,
                    kind + ": a name of " + stored.length() + " characters after percent-encoding, more than "
                            + charsMax + ",");
        }
    }
}
