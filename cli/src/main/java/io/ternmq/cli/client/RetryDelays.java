package io.ternmq.cli.client;

import io.ternmq.client.json.JsonObject;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/** A group's retry backoff policy. */
public sealed interface RetryDelays {

    /** RocketMQ's delay levels, starting with the third: 10 s, 30 s, 1 min, …, 2 h. */
    RetryDelays CLASSIC = new Classic();

    /** The default policy. */
    record Classic() implements RetryDelays {
        @Override
        public Map<String, Object> toMap() {
            return Map.of("type", "CUSTOMIZED");
        }
    }

    /**
     * Exponential backoff.
     *
     * @param initialMs the delay before the first retry
     * @param maxMs the maximum delay
     * @param multiplier 1 or more
     */
    record Exponential(long initialMs, long maxMs, long multiplier) implements RetryDelays {
        @Override
        public Map<String, Object> toMap() {
            Map<String, Object> policy = Map.of("initial", initialMs, "max", maxMs, "multiplier", multiplier);
            return Map.of("type", "EXPONENTIAL", "exponentialRetryPolicy", policy);
        }
    }

    /** An explicit list of at least one delay; the last one repeats. */
    record Listed(List<Long> delaysMs) implements RetryDelays {
        /** RocketMQ's consumers never use the first two entries of the list. */
        static final int UNUSED_LEVELS = 2;

        public Listed {
            delaysMs = List.copyOf(delaysMs);
        }

        @Override
        public Map<String, Object> toMap() {
            List<Long> next = new ArrayList<>(Collections.nCopies(UNUSED_LEVELS, delaysMs.get(0)));
            next.addAll(delaysMs);
            return Map.of("type", "CUSTOMIZED", "customizedRetryPolicy", Map.of("next", next));
        }
    }

    /** Returns the policy in the protocol's JSON form. */
    Map<String, Object> toMap();

    /** Parses the protocol's JSON form. */
    static RetryDelays of(JsonObject json) {
        JsonObject growing = json.object("exponentialRetryPolicy");
        if (json.text("type", "").equals("EXPONENTIAL") && !growing.names().isEmpty()) {
            return new Exponential(
                    growing.number("initial", 5_000),
                    growing.number("max", 7_200_000),
                    growing.number("multiplier", 2));
        }
        List<Long> next = json.object("customizedRetryPolicy").texts("next").stream()
                .map(Long::parseLong)
                .toList();
        return next.isEmpty()
                ? CLASSIC
                : new Listed(next.subList(Math.min(Listed.UNUSED_LEVELS, next.size() - 1), next.size()));
    }
}
