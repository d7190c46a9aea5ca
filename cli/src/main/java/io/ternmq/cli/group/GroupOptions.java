package io.ternmq.cli.group;

import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.GroupAdmin.Backoff;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.common.DeclaredTopics;
import io.ternmq.cli.argument.Amounts;
import io.ternmq.cli.command.Lookups;
import io.ternmq.cli.command.ServerOptions;
import io.ternmq.cli.terminal.Ranges;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The command-line options for a consumer group's settings. A setting whose option is omitted keeps its value. */
final class GroupOptions {

    private static final int RETRIES_MAX = 1_000_000;
    private static final int DELAYS_MAX = 254;
    private static final Duration DELAY_MAX = Duration.ofDays(3_650);
    private static final long RATE_MAX = 1_000_000_000;
    private static final long BYTE_RATE_MAX = 1L << 40;
    private static final String CLASSIC = "classic";
    private static final String RANGE = "..";
    private static final int RETRIES = 16;
    private static final String MESSAGES = "limit.messages-per-second";
    private static final String BYTES = "limit.bytes-per-second";
    private static final String CLIENT_MESSAGES = "limit.client-messages-per-second";
    private static final String CLIENT_BYTES = "limit.client-bytes-per-second";

    /**
     * RocketMQ's consumers skip this many entries at the start of the list of retry delays. The skipped entries are not
     * displayed.
     */
    private static final int UNUSED_DELAYS = 2;

    @Option(
            names = "--topics",
            paramLabel = "TOPICS",
            description =
                    "comma-separated topics that keep every message for the group, even before its first consumer "
                            + "starts; '' for none")
    private @Nullable String topics;

    @Option(
            names = "--retries",
            paramLabel = "N",
            description =
                    "maximum redeliveries of a failed message before it becomes a dead letter (16 for a new group)")
    private @Nullable Integer retries;

    @Option(
            names = "--retry-delays",
            paramLabel = "DELAYS",
            description = "delay before each retry: a list such as 10s,1m,10m, whose last value repeats; 1s..10m, "
                    + "doubling each time; or classic (10s 30s 1m 2m … 2h)")
    private @Nullable String retryDelays;

    @Option(names = "--rate", paramLabel = "N", description = "maximum messages per second for the group; 0: no limit")
    private @Nullable Long rate;

    @Option(
            names = "--byte-rate",
            paramLabel = "SIZE",
            description = "maximum bytes per second for the group; 0: no limit")
    private @Nullable String byteRate;

    @Option(
            names = "--client-rate",
            paramLabel = "N",
            description = "maximum messages per second for each member; 0: no limit")
    private @Nullable Long clientRate;

    @Option(
            names = "--client-byte-rate",
            paramLabel = "SIZE",
            description = "maximum bytes per second for each member; 0: no limit")
    private @Nullable String clientByteRate;

    @Option(names = "--consuming", paramLabel = "on|off", description = "the same as 'tern group resume' and 'pause'")
    private @Nullable String consuming;

    @Option(
            names = "--broadcast",
            paramLabel = "on|off",
            description = "whether members may use broadcast mode, where each receives all messages")
    private @Nullable String broadcast;

    @Option(
            names = "--ordered",
            paramLabel = "on|off",
            description = "on delivers the messages of an ordering key one at a time")
    private @Nullable String ordered;

    GroupAdmin.Change change(ServerOptions server) {
        server.requireServerFor("--rate", rate);
        server.requireServerFor("--client-rate", clientRate);
        server.requireServerFor("--byte-rate", byteRate);
        server.requireServerFor("--client-byte-rate", clientByteRate);
        server.requireServerFor("--broadcast", broadcast);
        Map<String, String> limits = new TreeMap<>();
        putLimit(limits, MESSAGES, rate == null ? null : Ranges.check("--rate", rate, 0, RATE_MAX));
        putLimit(
                limits,
                CLIENT_MESSAGES,
                clientRate == null ? null : Ranges.check("--client-rate", clientRate, 0, RATE_MAX));
        putLimit(limits, BYTES, bytes("--byte-rate", byteRate));
        putLimit(limits, CLIENT_BYTES, bytes("--client-byte-rate", clientByteRate));
        return new GroupAdmin.Change(
                isOn("--consuming", consuming),
                isOn("--broadcast", broadcast),
                isOn("--ordered", ordered),
                retries == null ? null : Ranges.check("--retries", retries, 0, RETRIES_MAX),
                retryDelays == null ? null : delays(retryDelays.toLowerCase(Locale.ROOT)),
                DeclaredTopics.with(limits.isEmpty() ? null : limits, topicNames()));
    }

    private @Nullable List<String> topicNames() {
        if (topics == null) {
            return null;
        }
        return topics.isBlank()
                ? List.of()
                : Arrays.stream(topics.split(",", -1)).map(String::strip).toList();
    }

    private static void putLimit(Map<String, String> limits, String name, @Nullable Long perSecond) {
        if (perSecond != null) {
            limits.put(name, perSecond == 0 ? "" : perSecond.toString());
        }
    }

    private static @Nullable Long bytes(String option, @Nullable String text) {
        return text == null ? null : Amounts.bytes(option, text, 0, BYTE_RATE_MAX);
    }

    private static @Nullable Boolean isOn(String option, @Nullable String text) {
        return text == null ? null : Amounts.isOn(option, text);
    }

    private static Backoff delays(String text) {
        if (text.equals(CLASSIC)) {
            return Backoff.CLASSIC;
        }
        int range = text.indexOf(RANGE);
        if (range >= 0) {
            return new Backoff(
                    null, delayMs(text.substring(0, range)), delayMs(text.substring(range + RANGE.length())), 2);
        }
        List<Long> delaysMs =
                Arrays.stream(text.split(",", -1)).map(GroupOptions::delayMs).toList();
        Ranges.check("--retry-delays (how many)", delaysMs.size(), 1, DELAYS_MAX);
        return Backoff.of(delaysMs);
    }

    private static long delayMs(String text) {
        return Amounts.duration("--retry-delays", text, Duration.ZERO, DELAY_MAX)
                .toMillis();
    }

    /**
     * Returns the group's settings that the engine supports. The keys serve both as JSON field names and as option
     * names.
     */
    static Map<String, Object> fields(ServerAdmin admin, String group) {
        GroupAdmin.Settings settings = admin.groups().settings(group);
        Map<String, Object> fields = fields(settings);
        if (!Lookups.hasSettings(admin)) {
            fields.keySet().retainAll(Set.of("retries", "consuming", "ordered"));
        }
        List<String> topics = DeclaredTopics.shown(settings.attributes());
        if (!topics.isEmpty()) {
            fields.put("topics", String.join(",", topics));
        }
        FairOptions.addFields(fields, settings.attributes());
        return fields;
    }

    static Map<String, Object> defaults() {
        return fields(new GroupAdmin.Settings("", true, true, false, 1, RETRIES, true, Map.of(), Backoff.CLASSIC));
    }

    private static Map<String, Object> fields(GroupAdmin.Settings settings) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("retries", settings.retriesMax());
        fields.put("retry-delays", text(settings.retryDelays()));
        fields.put("rate", limit(settings, MESSAGES));
        fields.put("byte-rate", limit(settings, BYTES));
        fields.put("client-rate", limit(settings, CLIENT_MESSAGES));
        fields.put("client-byte-rate", limit(settings, CLIENT_BYTES));
        fields.put("consuming", settings.consumeEnabled() ? "on" : "off");
        fields.put("broadcast", settings.broadcastEnabled() ? "on" : "off");
        fields.put("ordered", settings.ordered() ? "on" : "off");
        return fields;
    }

    private static long limit(GroupAdmin.Settings settings, String attribute) {
        return Long.parseLong(settings.attributes().getOrDefault(attribute, "0"));
    }

    private static String text(Backoff delays) {
        if (delays.multiplier() > 0) {
            String factor = delays.multiplier() == 2 ? "" : " x" + delays.multiplier();
            return Amounts.text(delays.initialMs()) + RANGE + Amounts.text(delays.maxMs()) + factor;
        }
        List<Long> delaysMs = delays.delaysMs();
        return delaysMs == null || delaysMs.isEmpty()
                ? CLASSIC
                : delaysMs.stream()
                        .skip(Math.min(UNUSED_DELAYS, delaysMs.size() - 1))
                        .map(Amounts::text)
                        .collect(Collectors.joining(","));
    }
}
