package io.ternmq.cli.client;

import java.util.Locale;
import java.util.Optional;

/** The message type that a topic accepts. */
public enum TopicType {
    /** Delivered as soon as they are stored. */
    NORMAL,
    /** Delivered in order within their message group. */
    FIFO,
    /** Delivered at their scheduled time. */
    DELAY,
    /** Delivered once their producer commits them. */
    TRANSACTION,
    /** Delivered highest priority first. */
    PRIORITY;

    /** Parses a type name, ignoring case; empty if it is unknown. */
    public static Optional<TopicType> parse(String text) {
        String name = text.toUpperCase(Locale.ROOT);
        for (TopicType type : values()) {
            if (type.name().equals(name)) {
                return Optional.of(type);
            }
        }
        return Optional.empty();
    }
}
