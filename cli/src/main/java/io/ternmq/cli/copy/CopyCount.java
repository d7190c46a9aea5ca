package io.ternmq.cli.copy;

/**
 * One line of the comparison that ends a copy.
 *
 * @param kind what was counted, such as messages
 * @param name the topic or group; empty for all
 * @param isSame whether source and target match; content is compared too, so equal counts are not enough
 */
public record CopyCount(String kind, String name, long source, long target, boolean isSame) {
    CopyCount(String kind, String name, long source, long target) {
        this(kind, name, source, target, source == target);
    }
}
