package io.ternmq.client;

import io.ternmq.admin.text.DurationText;
import io.ternmq.client.message.BatchCodecs;
import io.ternmq.client.oauth.OAuthSettings;
import io.ternmq.client.wire.ConnectionLimits;
import io.ternmq.client.wire.ConnectionSettings;
import io.ternmq.engine.Quantities;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * The options of {@code TernMQ.at(…).set(name, value)}. See {@code docs/clients/client.md}.
 *
 * @param compressionThreshold bodies of at least this many bytes are compressed
 * @param compression the codec for batches
 * @param producerGroup the group for non-transactional sends
 * @param limits per connection
 * @param zone empty for none
 */
record ClientSettings(
        Duration requestTimeout,
        int compressionThreshold,
        int compression,
        String producerGroup,
        int ioThreads,
        ConnectionLimits limits,
        Map<String, String> registry,
        Map<String, String> oauth,
        String zone) {

    private static final int IO_THREADS_DEFAULT = 2;
    private static final int IO_THREADS_MAX = 64;
    private static final int COMPRESSION_THRESHOLD_DEFAULT = 4 * 1024;
    private static final long TIMEOUT_MS_MAX = 600_000;

    private static final String REQUEST_TIMEOUT = "request.timeout";
    private static final String COMPRESSION_THRESHOLD = "compression.threshold";
    private static final String COMPRESSION_TYPE = "compression.type";
    private static final String PRODUCER_GROUP = "producer.group";
    private static final String IO_THREADS = "io.threads";
    private static final String CONNECT_TIMEOUT = "connect.timeout";
    private static final String REQUESTS_MAX = "connection.requests-max";
    private static final String BYTES_MAX = "connection.bytes-max";
    private static final String ZONE = "zone";
    private static final String REGISTRY = "registry.";

    /** @throws IllegalArgumentException if a setting is invalid or unknown */
    static ClientSettings read(Map<String, String> settings) {
        SettingsReader reader = new SettingsReader(settings);
        ConnectionLimits defaults = ConnectionLimits.DEFAULT;
        ClientSettings read = new ClientSettings(
                Duration.ofMillis(reader.milliseconds(
                        REQUEST_TIMEOUT, ConnectionSettings.REQUEST_TIMEOUT_DEFAULT.toMillis(), TIMEOUT_MS_MAX)),
                (int) reader.number(COMPRESSION_THRESHOLD, COMPRESSION_THRESHOLD_DEFAULT, Integer.MAX_VALUE),
                BatchCodecs.parse(COMPRESSION_TYPE, reader.text(COMPRESSION_TYPE, BatchCodecs.defaultName())),
                reader.text(PRODUCER_GROUP, "TERN_PRODUCER"),
                (int) reader.number(
                        IO_THREADS,
                        Math.min(IO_THREADS_DEFAULT, Runtime.getRuntime().availableProcessors()),
                        IO_THREADS_MAX),
                new ConnectionLimits(
                        (int) reader.number(REQUESTS_MAX, defaults.requestsMax(), Integer.MAX_VALUE),
                        reader.number(BYTES_MAX, defaults.requestBytesMax(), Long.MAX_VALUE),
                        defaults.frames(),
                        (int) reader.milliseconds(CONNECT_TIMEOUT, defaults.connectTimeoutMs(), TIMEOUT_MS_MAX),
                        defaults.backOffMsMin(),
                        defaults.backOffMsMax()),
                reader.withPrefix(REGISTRY),
                reader.withPrefix(OAuthSettings.PREFIX),
                reader.optionalText(ZONE));
        reader.rejectUnknown();
        return read;
    }

    /** Reads settings by name and records the names, to detect unknown ones. */
    private static final class SettingsReader {

        private final Map<String, String> settings;
        private final TreeSet<String> known = new TreeSet<>();

        SettingsReader(Map<String, String> settings) {
            this.settings = settings;
        }

        String text(String name, String defaultValue) {
            known.add(name);
            String value = settings.getOrDefault(name, defaultValue);
            if (value.isBlank()) {
                throw invalid(name, value, "not empty");
            }
            return value;
        }

        String optionalText(String name) {
            known.add(name);
            return settings.getOrDefault(name, "");
        }

        long number(String name, long defaultValue, long max) {
            return inRange(name, defaultValue, max, Quantities::bytes, "a number, 1.." + max);
        }

        long milliseconds(String name, long defaultValue, long max) {
            return inRange(
                    name,
                    defaultValue,
                    max,
                    value -> DurationText.parse(value, Duration.ofMillis(max)).map(Duration::toMillis),
                    "a time such as 500ms or 3s, 1ms.." + max + "ms"
                            + DurationText.cause(settings.getOrDefault(name, ""), Duration.ofMillis(max)));
        }

        private long inRange(
                String name, long defaultValue, long max, Function<String, Optional<Long>> parser, String expected) {
            known.add(name);
            String value = settings.get(name);
            if (value == null) {
                return defaultValue;
            }
            return parser.apply(value)
                    .filter(number -> number >= 1 && number <= max)
                    .orElseThrow(() -> invalid(name, value, expected));
        }

        /** Returns the settings whose names start with the prefix. The code that uses these settings validates them. */
        Map<String, String> withPrefix(String prefix) {
            Map<String, String> found = new HashMap<>(settings);
            found.keySet().removeIf(name -> !name.startsWith(prefix));
            known.addAll(found.keySet());
            return found;
        }

        void rejectUnknown() {
            settings.forEach((name, value) -> {
                if (!known.contains(name)) {
                    throw invalid(name, value, "one of the settings " + known);
                }
            });
        }

        private static IllegalArgumentException invalid(String name, String value, String expected) {
            return new IllegalArgumentException(name + ": '" + value + "' (expected: " + expected + ")");
        }
    }
}
