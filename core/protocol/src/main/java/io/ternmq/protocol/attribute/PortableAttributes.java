package io.ternmq.protocol.attribute;

import io.ternmq.admin.text.DurationText;
import io.ternmq.admin.text.SizeText;

/** Rewrites topic attributes for storing, so that nodes and clients of older versions read the same values. */
public final class PortableAttributes {
    private PortableAttributes() {}

    public static String value(String name, String value) {
        return switch (name) {
            case TopicRetention.TIME, Deduplication.WINDOW -> DurationText.portable(value);
            case TopicRetention.SIZE -> SizeText.portable(value);
            default -> value;
        };
    }
}
