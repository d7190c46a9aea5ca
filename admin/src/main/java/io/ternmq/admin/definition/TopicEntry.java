package io.ternmq.admin.definition;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.DefinitionAdmin.TopicDefinition;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A topic in a definitions document, with the names of REST.
 *
 * @param permission how version 0.5 exported {@code readable} and {@code writable}
 */
public record TopicEntry(
        @Nullable String name,
        @Nullable Integer partitions,
        @Nullable Integer totalPartitions,
        @Nullable String type,
        @Nullable Boolean compacted,
        @Nullable Boolean readable,
        @Nullable Boolean writable,
        @Nullable Integer permission,
        @Nullable Map<String, String> attributes) {
    private static final int READ = 4;
    private static final int WRITE = 2;
    private static final String TYPE = "message.type";
    private static final String CLEANUP = "cleanup.policy";

    /** Says everything once, so that no edit of the result is overridden by another field. */
    static TopicEntry of(TopicDefinition topic, AttributeRules rules) {
        Map<String, String> attributes = rules.withoutDerived(DefinitionSection.orEmpty(topic.attributes()));
        int permission = Objects.requireNonNullElse(topic.permission(), READ | WRITE);
        return new TopicEntry(
                topic.name(),
                topic.totalPartitions() == null ? topic.partitions() : null,
                topic.totalPartitions(),
                null,
                null,
                (permission & READ) != 0,
                (permission & WRITE) != 0,
                null,
                attributes.isEmpty() ? null : attributes);
    }

    /** @param current the topic as it is, or null; it completes a permission or a cleanup policy that is half given */
    TopicDefinition definition(@Nullable TopicDefinition current, AttributeRules rules) {
        Map<String, String> stored = current == null ? null : current.attributes();
        return new TopicDefinition(
                DefinitionDocument.requireName(name),
                partitions,
                permission(current == null ? null : current.permission()),
                allAttributes(DefinitionSection.orEmpty(stored), rules),
                totalPartitions);
    }

    private @Nullable Integer permission(@Nullable Integer current) {
        if (readable == null && writable == null) {
            return permission;
        } else if (permission != null) {
            throw invalid("permission", permission, "none beside readable and writable");
        }
        return with(with(Objects.requireNonNullElse(current, READ | WRITE), READ, readable), WRITE, writable);
    }

    private static int with(int bits, int bit, @Nullable Boolean isSet) {
        if (isSet == null) {
            return bits;
        }
        return isSet ? bits | bit : bits & ~bit;
    }

    private Map<String, String> allAttributes(Map<String, String> stored, AttributeRules rules) {
        Map<String, String> all = new TreeMap<>(Objects.requireNonNullElse(attributes, Map.of()));
        if (type != null) {
            String value = type.equalsIgnoreCase("any") ? "" : type.toUpperCase(Locale.ROOT);
            if (!value.equalsIgnoreCase(all.getOrDefault(TYPE, value))) {
                throw invalid("type", type, "none, or the same as the attribute " + TYPE);
            }
            all.put(TYPE, value);
        }
        if (compacted != null && all.containsKey(CLEANUP)) {
            if (compacted != rules.compacts(all)) {
                throw invalid("compacted", compacted, "none, or the same as the attribute " + CLEANUP);
            }
        } else if (compacted != null) {
            String changed = compacted ? "COMPACTION" : "";
            all.put(CLEANUP, compacted == rules.compacts(stored) ? stored.getOrDefault(CLEANUP, "") : changed);
        }
        return all;
    }

    private AdminException invalid(String field, Object value, String expected) {
        return AdminException.invalid("topic " + name + ": " + field + ": " + value + " (expected: " + expected + ")");
    }
}
