package io.ternmq.checker.history;

import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One line of a history. {@link Type} says which fields an operation uses; the others are empty, 0, or -1 for the
 * offset.
 *
 * @param actor the thread or machine that invoked it
 * @param partition {@code SHARD/NUMBER}
 * @param endMicros {@link #NEVER} if the process died first, or the operation is still running
 * @param detail for people, such as an exception
 */
public record Operation(
        String actor,
        Type type,
        String topic,
        String group,
        String id,
        String key,
        long value,
        String partition,
        long offset,
        Map<Field, String> fields,
        Outcome outcome,
        long startMicros,
        long endMicros,
        String detail) {

    public static final long NEVER = Long.MAX_VALUE / 2;

    /** Stands for all shards, or an unknown one. */
    public static final int ANY_SHARD = -1;

    private static final Pattern SHARD = Pattern.compile("shard-(\\d+)/");

    public static Builder of(String actor, Type type) {
        return new Builder(actor, type);
    }

    public boolean isOk() {
        return outcome == Outcome.OK;
    }

    public boolean isFailed() {
        return outcome == Outcome.FAILED;
    }

    /** Returns whether this operation succeeded before the other began. */
    public boolean precedes(Operation other) {
        return isOk() && endMicros < other.startMicros;
    }

    public boolean overlaps(long fromMicros, long toMicros) {
        return startMicros <= toMicros && endMicros >= fromMicros;
    }

    /** Returns the number of its partition's shard, or {@link #ANY_SHARD} if the client does not tell. */
    public int shard() {
        if (partition.isEmpty()) {
            return ANY_SHARD;
        }
        Matcher number = SHARD.matcher(partition);
        return number.find() ? Integer.parseInt(number.group(1)) : 0;
    }

    /** Returns the machine on which its actor runs. */
    public String machine() {
        return actor.split("-", 2)[0];
    }

    public String field(Field field) {
        return fields.getOrDefault(field, "");
    }

    Operation withUnknownOutcome(String reason) {
        boolean isChosen = type == Type.OFFSET_COMMIT; // any other position is a result
        return new Operation(
                actor,
                type,
                topic,
                group,
                id,
                key,
                value,
                isChosen ? partition : "",
                isChosen ? offset : -1,
                fields,
                Outcome.UNKNOWN,
                startMicros,
                endMicros,
                reason);
    }

    /** Returns the operation for people, with times in seconds since the origin. */
    public String describe(long originMicros) {
        String end = endMicros == NEVER ? "" : seconds(endMicros - originMicros);
        String position = offset < 0 ? "" : "at " + partition + "@" + offset;
        return String.join(
                        " ",
                        seconds(startMicros - originMicros) + ".." + end,
                        actor,
                        type.name(),
                        topic,
                        group,
                        id,
                        key,
                        value == 0 ? "" : "value=" + value,
                        outcome.name(),
                        position,
                        detail)
                .replaceAll(" +", " ")
                .strip();
    }

    private static String seconds(long micros) {
        return String.format(Locale.ROOT, "%.3f", (double) micros / Time.SECOND_MICROS);
    }

    /** Not thread-safe. */
    public static final class Builder {
        private final String actor;
        private final Type type;
        private String topic = "";
        private String group = "";
        private String id = "";
        private String key = "";
        private long value;
        private String partition = "";
        private long offset = -1;
        private Map<Field, String> fields = Map.of();
        private String detail = "";

        private Builder(String actor, Type type) {
            this.actor = actor;
            this.type = type;
        }

        public Builder topic(String name) {
            topic = name;
            return this;
        }

        public Builder group(String name) {
            group = name;
            return this;
        }

        public Builder id(String messageId) {
            id = messageId;
            return this;
        }

        public Builder key(String newKey) {
            key = newKey;
            return this;
        }

        public Builder value(long newValue) {
            value = newValue;
            return this;
        }

        public Builder at(String newPartition, long newOffset) {
            partition = newPartition;
            offset = newOffset;
            return this;
        }

        public Builder fields(Map<Field, String> ofMessage) {
            fields = Map.copyOf(ofMessage);
            return this;
        }

        public Builder detail(String text) {
            detail = text;
            return this;
        }

        public Operation build(Outcome outcome, long startMicros, long endMicros) {
            return new Operation(
                    actor,
                    type,
                    topic,
                    group,
                    id,
                    key,
                    value,
                    partition,
                    offset,
                    fields,
                    outcome,
                    startMicros,
                    endMicros,
                    detail);
        }
    }
}
