package io.ternmq.http.shards;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.DoubleNode;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BinaryOperator;

/**
 * Rules for merging the JSON objects of several shards, property by property. A property without a rule keeps the
 * first shard's value. Not modified after it is built.
 */
final class Merge {
    /** The property that names the shard an item came from. */
    private static final String BROKER = ShardRequest.BROKER;

    private final Map<String, BinaryOperator<JsonNode>> members = new LinkedHashMap<>();
    private final Map<String, Merge> listed = new LinkedHashMap<>();

    private Merge() {}

    static Merge first() {
        return new Merge();
    }

    /** Sums these properties. */
    Merge sum(String... names) {
        return member(
                (one, other) -> one.isIntegralNumber() && other.isIntegralNumber()
                        ? LongNode.valueOf(one.longValue() + other.longValue())
                        : DoubleNode.valueOf(one.doubleValue() + other.doubleValue()),
                names);
    }

    /** Takes the maximum of these properties. */
    Merge max(String... names) {
        return member((one, other) -> one.doubleValue() >= other.doubleValue() ? one : other, names);
    }

    private Merge member(BinaryOperator<JsonNode> combiner, String... names) {
        for (String name : names) {
            members.put(name, combiner);
        }
        return this;
    }

    /** Concatenates a list of shard-local items, labelling each with its shard. */
    Merge all(String name) {
        listed.put(name, first());
        return member((one, other) -> ((ArrayNode) one).addAll((ArrayNode) other), name);
    }

    /** Merges the list items that have the same key. */
    Merge byKey(String name, String key, Merge items) {
        listed.put(name, items);
        return member(
                (one, other) -> {
                    Map<String, ObjectNode> byKey = new LinkedHashMap<>();
                    items.add(byKey, (ArrayNode) one, key);
                    items.add(byKey, (ArrayNode) other, key);
                    ArrayNode merged = ((ArrayNode) one).removeAll();
                    byKey.values().forEach(merged::add);
                    return merged;
                },
                name);
    }

    /** @param keys the properties that identify an item */
    void add(Map<String, ObjectNode> byKey, Iterable<JsonNode> items, String... keys) {
        for (JsonNode item : items) {
            StringBuilder key = new StringBuilder();
            for (String name : keys) {
                key.append(item.path(name).asText()).append('\n');
            }
            byKey.merge(key.toString(), (ObjectNode) item, this::apply);
        }
    }

    /** Labels shard-local items with their broker name. */
    void label(ObjectNode object, String broker) {
        listed.forEach((name, items) -> {
            for (JsonNode item : object.path(name)) {
                if (item instanceof ObjectNode one && items.members.isEmpty()) {
                    one.put(BROKER, broker);
                } else if (item instanceof ObjectNode one) {
                    items.label(one, broker);
                }
            }
        });
    }

    /** Merges the second object into the first, and returns the first. */
    ObjectNode apply(ObjectNode one, ObjectNode other) {
        members.forEach((name, combiner) -> {
            JsonNode added = other.get(name);
            JsonNode existing = one.get(name);
            if (added != null) {
                one.set(name, existing == null ? added : combiner.apply(existing, added));
            }
        });
        return one;
    }
}
