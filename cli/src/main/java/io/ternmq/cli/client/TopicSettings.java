package io.ternmq.cli.client;

import io.netty.buffer.ByteBuf;
import io.ternmq.client.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A topic's configuration.
 *
 * @param readQueues the readable queues on each broker
 * @param writeQueues the writable queues on each broker
 * @param permission a bit mask: 4 for read, 2 for write
 * @param ordered set by RocketMQ's tools; preserved but unused
 */
public record TopicSettings(
        int readQueues, int writeQueues, int permission, boolean ordered, Map<String, String> attributes) {

    public static final int READ_AND_WRITE = 6;

    /** The defaults of a new topic. */
    public static final TopicSettings NEW = new TopicSettings(4, 4, READ_AND_WRITE, false, Map.of());

    private static final String TYPE = "message.type";
    private static final String CLEANUP = "cleanup.policy";
    private static final String COMPACTION = "COMPACTION";
    private static final String DEDUPLICATION = "deduplication.window";

    public TopicSettings {
        attributes = Map.copyOf(attributes);
    }

    static TopicSettings read(ByteBuf body) {
        JsonObject json = JsonObject.read(body);
        Map<String, String> attributes = new TreeMap<>();
        JsonObject declared = json.object("attributes");
        declared.names().forEach(name -> attributes.put(name, declared.text(name, "")));
        return new TopicSettings(
                (int) json.number("readQueueNums", NEW.readQueues()),
                (int) json.number("writeQueueNums", NEW.writeQueues()),
                (int) json.number("perm", READ_AND_WRITE),
                Boolean.parseBoolean(json.text("order", "false")),
                attributes);
    }

    public TopicSettings withQueues(int count) {
        return new TopicSettings(count, count, permission, ordered, attributes);
    }

    public TopicSettings withPermission(int bits) {
        return new TopicSettings(readQueues, writeQueues, bits, ordered, attributes);
    }

    /** Returns a copy that accepts only this message type, or all types if it is empty. */
    public TopicSettings withType(Optional<TopicType> type) {
        return withAttribute(TYPE, type.map(Enum::name));
    }

    public TopicSettings withCompaction(boolean compacted) {
        return withAttribute(CLEANUP, compacted ? Optional.of(COMPACTION) : Optional.empty());
    }

    /** Returns a copy with this deduplication window, such as 10m; an empty string disables deduplication. */
    public TopicSettings withDeduplication(String window) {
        return withAttribute(DEDUPLICATION, window.isEmpty() ? Optional.empty() : Optional.of(window));
    }

    /** Returns the deduplication window, such as 10m; empty if it is disabled. */
    public Optional<String> deduplication() {
        return Optional.ofNullable(attributes.get(DEDUPLICATION));
    }

    private TopicSettings withAttribute(String name, Optional<String> value) {
        Map<String, String> changed = new TreeMap<>(attributes);
        value.ifPresentOrElse(text -> changed.put(name, text), () -> changed.remove(name));
        return new TopicSettings(readQueues, writeQueues, permission, ordered, changed);
    }

    /** Returns the accepted message type in lower case, or {@code any}. */
    public String type() {
        return attributes.getOrDefault(TYPE, "any").toLowerCase(Locale.ROOT);
    }

    public boolean isCompacted() {
        return COMPACTION.equalsIgnoreCase(attributes.getOrDefault(CLEANUP, ""));
    }

    /** Returns the attribute changes since {@code before}, in the protocol's {@code +name=value,-name} form. */
    String attributesSince(TopicSettings before) {
        List<String> changes = new ArrayList<>();
        before.attributes().keySet().stream()
                .filter(name -> !attributes.containsKey(name))
                .forEach(name -> changes.add("-" + name));
        attributes.forEach((name, value) -> {
            if (!value.equals(before.attributes().get(name))) {
                changes.add("+" + name + "=" + value);
            }
        });
        return String.join(",", changes);
    }
}
