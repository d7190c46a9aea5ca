package io.ternmq.checker.client;

import static java.util.stream.Collectors.toMap;

import io.ternmq.checker.history.Field;
import io.ternmq.checker.history.Payload;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;

/** A message to send. Each client sends the fields that it {@linkplain Client#fields can}. */
public record Outgoing(String topic, String body, Duration delay, Map<Field, String> fields) {

    /** The fields follow from the id. Only half of the messages have keys, because a key can fix the partition. */
    public static Outgoing of(String topic, Payload payload) {
        var random = new Random(payload.id().hashCode() * 0x9E3779B97F4A7C15L);
        int keys = Math.max(0, random.nextInt(4) - 1);
        Map<Field, String> fields = new EnumMap<>(Field.class);
        fields.put(Field.KEY, keys > 0 ? "order-" + random.nextInt(1_000) : "");
        fields.put(Field.SECOND_KEY, keys > 1 ? "customer-" + random.nextInt(1_000) : "");
        fields.put(Field.TAG, List.of("paid", "paid", "shipped", "").get(random.nextInt(4)));
        fields.put(Field.REGION, List.of("north", "north", "south", "").get(random.nextInt(4)));
        fields.put(Field.NOTE, "größe 尺寸 " + random.nextInt(1_000));
        fields.put(Field.BINARY, "ff00" + HexFormat.of().toHexDigits(random.nextInt()));
        fields.put(Field.ORDERING_KEY, "");
        fields.put(Field.LANE, "");
        fields.put(Field.PRIORITY, "0");
        return new Outgoing(topic, payload.body(), Duration.ZERO, fields);
    }

    public Outgoing with(Field field, String value) {
        Map<Field, String> changed = new EnumMap<>(fields);
        changed.put(field, value);
        return new Outgoing(topic, body, delay, changed);
    }

    /** Also sets the key, because Kafka has one field for both. */
    public Outgoing orderedBy(String key) {
        return with(Field.ORDERING_KEY, key).with(Field.KEY, key);
    }

    public Outgoing after(Duration newDelay) {
        return new Outgoing(topic, body, newDelay, fields);
    }

    public Outgoing asTombstone() {
        return new Outgoing(topic, "", delay, fields).with(Field.TOMBSTONE, "true");
    }

    /** Returns the empty string for none. */
    public String orderingKey() {
        return fields.get(Field.ORDERING_KEY);
    }

    Optional<String> get(Field field) {
        return Optional.ofNullable(fields.get(field)).filter(value -> !value.isEmpty());
    }

    List<String> keys() {
        return Stream.concat(get(Field.KEY).stream(), get(Field.SECOND_KEY).stream())
                .toList();
    }

    Map<String, String> properties() {
        return Field.PROPERTIES.stream()
                .filter(field -> get(field).isPresent())
                .collect(toMap(Field::property, fields::get));
    }
}
