package io.ternmq.bench.throughput;

import io.ternmq.bench.measure.Options;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** A way to send events. See {@code bench/README.md}. */
public enum EventsCase {
    ZSTD,
    LZ4,
    NONE,
    SINGLE,
    GROUPS,
    LATENCY,
    CLIENT,
    SYNC_1,
    SYNC_64;

    /** Reads {@code --cases}. */
    public static List<EventsCase> read(Options options) {
        List<String> labels = labels(List.of(values()));
        return options.someOf("cases", ZSTD.label(), labels).stream()
                .map(label -> values()[labels.indexOf(label)])
                .toList();
    }

    public static List<String> labels(List<EventsCase> cases) {
        return cases.stream().map(EventsCase::label).toList();
    }

    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns the case that Kafka runs for comparison. */
    public Optional<EventsCase> onKafka() {
        return switch (this) {
            case ZSTD, LZ4, NONE, SINGLE, GROUPS, LATENCY -> Optional.of(this);
            case CLIENT -> Optional.of(ZSTD);
            case SYNC_1, SYNC_64 -> Optional.empty();
        };
    }
}
