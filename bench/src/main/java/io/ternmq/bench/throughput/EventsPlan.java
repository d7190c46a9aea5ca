package io.ternmq.bench.throughput;

import io.ternmq.bench.measure.Options;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The options that {@code events} passes on to {@link EventsLoad}. See {@code bench/README.md}. */
public record EventsPlan(
        int runs,
        int messages,
        int warmUpMessages,
        int warmUpReads,
        long roundMs,
        int inFlightMax,
        Map<String, String> clientSettings) {
    public static EventsPlan read(Options options) {
        int messages = options.positiveCount("messages", 1_000_000);
        return new EventsPlan(
                options.positiveCount("runs", 3),
                messages,
                options.positiveCount("warmup", messages),
                options.count("warmup-reads", 0),
                options.secondsAsMs("seconds", 2),
                options.positiveCount("inflight", 8_192),
                options.settings("client-settings"));
    }

    /** The inverse of {@link #read}. */
    public List<String> arguments() {
        String settings = clientSettings.entrySet().stream()
                .map(setting -> setting.getKey() + "=" + setting.getValue())
                .collect(Collectors.joining(","));
        return List.of(
                "--runs", Integer.toString(runs),
                "--messages", Integer.toString(messages),
                "--warmup", Integer.toString(warmUpMessages),
                "--warmup-reads", Integer.toString(warmUpReads),
                "--seconds", Double.toString(roundMs / 1e3),
                "--inflight", Integer.toString(inFlightMax),
                "--client-settings", settings);
    }
}
