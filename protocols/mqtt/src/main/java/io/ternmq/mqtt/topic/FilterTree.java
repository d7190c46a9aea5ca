package io.ternmq.mqtt.topic;

import io.ternmq.protocol.mqtt.TopicFilter;
import io.ternmq.protocol.mqtt.TopicName;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A trie of topic filters. Matching time depends on the topic's depth, not on the number of filters. Not thread-safe.
 */
public final class FilterTree<T> {
    private static final int NODE_BYTES = 110;

    /** The additional heap size of a node once it has children. */
    private static final int CHILDREN_BYTES = 72;

    /** The heap size of the counters that the log reader keeps for each distinct first level of the filters. */
    private static final int FIRST_LEVEL_BYTES = 100;

    private final Node<T> root = new Node<>();
    private long heapBytes;

    /** Most nodes have no children or at most one value, so the collections are created on demand. */
    private static final class Node<T> {
        private Map<String, Node<T>> children = Map.of();
        private Set<T> values = Set.of();

        void add(T value) {
            if (values.isEmpty()) {
                values = Set.of(value);
            } else if (!values.contains(value)) {
                values = values.size() == 1 ? new LinkedHashSet<>(values) : values;
                values.add(value);
            }
        }

        void remove(T value) {
            if (values.size() > 1) {
                values.remove(value);
            } else if (values.contains(value)) {
                values = Set.of();
            }
        }
    }

    /** Returns the most that {@link #heapBytes} can grow when the filter is added. */
    public static long heapBytesMax(TopicFilter filter) {
        return FIRST_LEVEL_BYTES
                + filter.levels().stream()
                        .mapToLong(level -> CHILDREN_BYTES + nodeBytes(level))
                        .sum();
    }

    private static long nodeBytes(String level) {
        return NODE_BYTES + (long) Character.BYTES * level.length();
    }

    /** Returns the heap size that a new child adds to its parent. */
    private long childBytes(Node<T> parent, String level) {
        return nodeBytes(level)
                + (parent.children.isEmpty() ? CHILDREN_BYTES : 0)
                + (parent == root ? FIRST_LEVEL_BYTES : 0);
    }

    public long heapBytes() {
        return heapBytes;
    }

    /** Adds a subscription unless it is already present. */
    public void add(TopicFilter filter, T value) {
        Node<T> node = root;
        for (String level : filter.levels()) {
            Node<T> child = node.children.get(level);
            if (child == null) {
                child = new Node<>();
                heapBytes += childBytes(node, level);
                node.children = node.children.isEmpty() ? new HashMap<>(2) : node.children;
                node.children.put(level, child);
            }
            node = child;
        }
        node.add(value);
    }

    /** Removes a subscription if it is present. */
    public void remove(TopicFilter filter, T value) {
        remove(root, filter.levels(), value);
    }

    /** Returns whether the node is now empty. */
    private boolean remove(Node<T> node, List<String> levels, T value) {
        if (levels.isEmpty()) {
            node.remove(value);
        } else {
            Node<T> child = node.children.get(levels.get(0));
            if (child != null && remove(child, levels.subList(1, levels.size()), value)) {
                node.children.remove(levels.get(0));
                node.children = node.children.isEmpty() ? Map.of() : node.children;
                heapBytes -= childBytes(node, levels.get(0));
            }
        }
        return node.values.isEmpty() && node.children.isEmpty();
    }

    public boolean isEmpty() {
        return root.children.isEmpty();
    }

    public void match(String topic, Consumer<T> found) {
        if (isEmpty()) {
            return;
        }
        boolean isSystemTopic = !topic.isEmpty() && topic.charAt(0) == TopicFilter.SYSTEM_PREFIX;
        if (isSystemTopic) {
            int end = levelEnd(topic, 0);
            visit(root.children.get(topic.substring(0, end)), topic, end + 1, found);
        } else {
            visit(root, topic, 0, found);
        }
    }

    private static int levelEnd(String topic, int from) {
        int slash = topic.indexOf(TopicName.SEPARATOR, from);
        return slash < 0 ? topic.length() : slash;
    }

    private static <T> void visit(@Nullable Node<T> node, String topic, int from, Consumer<T> found) {
        if (node == null) {
            return;
        }
        Node<T> all = node.children.get(TopicFilter.MULTI_LEVEL);
        if (all != null) {
            all.values.forEach(found);
        }
        if (from > topic.length()) {
            node.values.forEach(found);
            return;
        }
        if (node.children.size() > (all == null ? 0 : 1)) {
            int end = levelEnd(topic, from);
            visit(node.children.get(topic.substring(from, end)), topic, end + 1, found);
            visit(node.children.get(TopicFilter.SINGLE_LEVEL), topic, end + 1, found);
        }
    }
}
