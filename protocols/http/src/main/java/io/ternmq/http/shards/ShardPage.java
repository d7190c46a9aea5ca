package io.ternmq.http.shards;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.catalog.Topic;
import io.vertx.core.buffer.Buffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One shard's page of messages during a merge. Computes the shard's cursor after the consumed messages. Not
 * thread-safe.
 */
final class ShardPage {
    /** The cursor of a shard that has no more messages. */
    static final String END = "-";

    private static final String SEPARATOR = ".";
    /** The queue number for a topic that was deleted in the meantime. */
    private static final int DELETED = -1;

    private final ShardResponse response;
    private final String start;
    private final String next;
    private final boolean isNewestFirst;
    private final Supplier<Catalog> catalog;
    private final List<ObjectNode> messages = new ArrayList<>();
    private int consumed;

    /**
     * @param start the cursor that the page was requested with
     * @param catalog maps partitions to the shard's queue numbers
     */
    ShardPage(ShardResponse response, String start, boolean isNewestFirst, Supplier<Catalog> catalog) {
        this.response = response;
        this.start = start;
        this.isNewestFirst = isNewestFirst;
        this.catalog = catalog;
        ObjectNode page = response.isSuccess() ? response.json() : null;
        this.next = page == null || !page.has("next") ? END : page.get("next").asText();
        if (page != null) {
            page.path("items").forEach(item -> messages.add((ObjectNode) item));
        }
    }

    static ShardPage exhausted(ShardAddress shard) {
        return new ShardPage(new ShardResponse(shard, 200, ClusterResponse.JSON, Buffer.buffer()), END, true, () -> {
            throw new IllegalStateException("an exhausted page has no messages");
        });
    }

    ShardResponse response() {
        return response;
    }

    @Nullable
    JsonNode peek() {
        return consumed < messages.size() ? messages.get(consumed) : null;
    }

    ObjectNode poll() {
        return messages.get(consumed++).put(ShardRequest.BROKER, response.from().broker());
    }

    boolean isExhausted() {
        return consumed == messages.size() && next.equals(END);
    }

    /** Returns an item's message, unwrapping a dead letter. */
    private static JsonNode message(JsonNode item) {
        return item.has("message") ? item.get("message") : item;
    }

    static Instant stored(JsonNode item) {
        return Instant.parse(message(item).path("stored").asText());
    }

    /** Returns the cursor after the consumed messages. */
    String cursor() {
        if (response.isUnavailable()) {
            return start;
        }
        if (consumed == messages.size()) {
            return next;
        }
        return resumeCursor();
    }

    /** Like {@link #cursor}, but never the end marker, so that a tail can resume when more messages arrive. */
    String resumeCursor() {
        Map<Integer, Long> positions = new TreeMap<>();
        read(start, positions);
        read(next, positions);
        if (next.equals(END)) {
            messages.subList(0, consumed).forEach(item -> positions.put(queue(item), after(item)));
        }
        for (int i = messages.size() - 1;
                i >= consumed;
                i--) { // in reverse, so that each queue's first unconsumed message wins
            positions.put(queue(messages.get(i)), before(messages.get(i)));
        }
        positions.remove(DELETED);
        return positions.entrySet().stream()
                .map(queue -> queue.getKey() + "-" + queue.getValue())
                .collect(Collectors.joining(SEPARATOR));
    }

    private static void read(String cursor, Map<Integer, Long> positions) {
        for (String part : cursor.isEmpty() || cursor.equals(END) ? new String[0] : cursor.split("\\.", -1)) {
            int dash = part.indexOf('-');
            positions.put(Integer.parseInt(part.substring(0, dash)), Long.parseLong(part.substring(dash + 1)));
        }
    }

    private int queue(JsonNode item) {
        Topic topic = catalog.get().topic(message(item).path("topic").asText());
        return topic == null
                ? DELETED
                : topic.queueNo(message(item).path("partition").intValue());
    }

    private long after(JsonNode item) {
        long offset = message(item).path("offset").longValue();
        return isNewestFirst ? offset : offset + 1;
    }

    private long before(JsonNode item) {
        long offset = message(item).path("offset").longValue();
        return isNewestFirst ? offset + 1 : offset;
    }
}
