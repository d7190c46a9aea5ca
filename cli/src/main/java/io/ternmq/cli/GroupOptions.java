package io.ternmq.cli;

import io.ternmq.cli.client.GroupLimit;
import io.ternmq.cli.client.GroupSettings;
import io.ternmq.cli.client.RetryDelays;
import io.ternmq.cli.terminal.Ranges;
import io.ternmq.cli.terminal.UsageException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The consumer group settings as options; omitted ones keep their values. */
final class GroupOptions {

    private static final int RETRIES_MAX = 1_000_000;
    private static final int DELAYS_MAX = 254;
    private static final Duration DELAY_MAX = Duration.ofDays(3_650);
    private static final long RATE_MAX = 1_000_000_000;
    private static final long BYTE_RATE_MAX = 1L << 40;
    private static final String CLASSIC = "classic";
    private static final String RANGE = "..";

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

    @Option(names = "--consuming", paramLabel = "on|off", description = "off pauses delivery to the group")
    private @Nullable String consuming;

    @Option(
            names = "--broadcast",
            paramLabel = "on|off",
            description = "whether members may use broadcast mode, where each receives all messages")
    private @Nullable String broadcast;

    /** @throws UsageException if an option is invalid */
    UnaryOperator<GroupSettings> change() {
        List<UnaryOperator<GroupSettings>> changes = new ArrayList<>();
        if (retries != null) {
            int count = Ranges.check("--retries", retries, 0, RETRIES_MAX);
            changes.add(settings -> settings.withRetries(count));
        }
        if (retryDelays != null) {
            RetryDelays delays = delays(retryDelays.toLowerCase(Locale.ROOT));
            changes.add(settings -> settings.withRetryDelays(delays));
        }
        if (consuming != null) {
            boolean on = Amounts.isOn("--consuming", consuming);
            changes.add(settings -> settings.withConsuming(on));
        }
        if (broadcast != null) {
            boolean on = Amounts.isOn("--broadcast", broadcast);
            changes.add(settings -> settings.withBroadcast(on));
        }
        addRate(changes, GroupLimit.MESSAGES, "--rate", rate, RATE_MAX);
        addRate(changes, GroupLimit.CLIENT_MESSAGES, "--client-rate", clientRate, RATE_MAX);
        addRate(changes, GroupLimit.BYTES, "--byte-rate", bytes("--byte-rate", byteRate), BYTE_RATE_MAX);
        addRate(
                changes,
                GroupLimit.CLIENT_BYTES,
                "--client-byte-rate",
                bytes("--client-byte-rate", clientByteRate),
                BYTE_RATE_MAX);
        return settings -> {
            GroupSettings changed = settings;
            for (UnaryOperator<GroupSettings> change : changes) {
                changed = change.apply(changed);
            }
            return changed;
        };
    }

    private static void addRate(
            List<UnaryOperator<GroupSettings>> changes,
            GroupLimit limit,
            String option,
            @Nullable Long perSecond,
            long max) {
        if (perSecond != null) {
            long checked = Ranges.check(option, perSecond, 0, max);
            changes.add(settings -> settings.withRate(limit, checked));
        }
    }

    private static @Nullable Long bytes(String option, @Nullable String text) {
        return text == null ? null : (Long) Amounts.bytes(option, text, 0, BYTE_RATE_MAX);
    }

    private static RetryDelays delays(String text) {
        if (text.equals(CLASSIC)) {
            return RetryDelays.CLASSIC;
        }
        int range = text.indexOf(RANGE);
        if (range >= 0) {
            return new RetryDelays.Exponential(
                    delayMs(text.substring(0, range)), delayMs(text.substring(range + RANGE.length())), 2);
        }
        List<Long> delaysMs =
                Arrays.stream(text.split(",", -1)).map(GroupOptions::delayMs).toList();
        Ranges.check("--retry-delays (how many)", delaysMs.size(), 1, DELAYS_MAX);
        return new RetryDelays.Listed(delaysMs);
    }

    private static long delayMs(String text) {
        return Amounts.duration("--retry-delays", text, Duration.ZERO, DELAY_MAX)
                .toMillis();
    }

    /** Returns the settings keyed by their JSON names, which are also the option names. */
    static Map<String, Object> fields(GroupSettings settings) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("retries", settings.retries());
        fields.put("retry-delays", text(settings.retryDelays()));
        fields.put("rate", settings.rate(GroupLimit.MESSAGES));
        fields.put("byte-rate", settings.rate(GroupLimit.BYTES));
        fields.put("client-rate", settings.rate(GroupLimit.CLIENT_MESSAGES));
        fields.put("client-byte-rate", settings.rate(GroupLimit.CLIENT_BYTES));
        fields.put("consuming", settings.isConsuming() ? "on" : "off");
        fields.put("broadcast", settings.mayBroadcast() ? "on" : "off");
        return fields;
    }

    private static String text(RetryDelays delays) {
        if (delays instanceof RetryDelays.Exponential exponential) {
            String factor = exponential.multiplier() == 2 ? "" : " x" + exponential.multiplier();
            return Amounts.text(exponential.initialMs()) + RANGE + Amounts.text(exponential.maxMs()) + factor;
        }
        return delays instanceof RetryDelays.Listed listed
                ? String.join(",", listed.delaysMs().stream().map(Amounts::text).toList())
                : CLASSIC;
    }
}
