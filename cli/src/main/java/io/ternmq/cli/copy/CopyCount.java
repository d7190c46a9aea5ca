package io.ternmq.cli.copy;

/**
 * One line of the comparison that ends a copy.
 *
 * @param kind what was counted, such as messages
 * @param name the topic or group; empty for all
 * @param isSame whether the target has what the source has; content is compared too, so equal counts do not imply it
 */
public record CopyCount(String kind, String name, long source, long target, boolean isSame) {
    CopyCount(String kind, String name, long source, long target) {
        this(kind, name, source, target, source == target);
    }
}
