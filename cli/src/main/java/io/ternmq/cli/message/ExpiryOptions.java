package io.ternmq.cli.message;

import io.ternmq.Message;
import io.ternmq.cli.argument.Amounts;
import io.ternmq.cli.argument.TimeArgument;
import io.ternmq.cli.terminal.UsageException;
import io.ternmq.client.lease.RetryDelayLevels;
import io.ternmq.protocol.message.MessageExpiry;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.message.PropertyNames;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code tern pub} that let messages expire. */
final class ExpiryOptions {
    @Option(
            names = "--expire-after",
            paramLabel = "DURATION",
            description = "dead-letter a message that is not delivered this long after its send or delay")
    private @Nullable String after;

    @Option(
            names = "--expire-at",
            paramLabel = "TIME",
            description = "dead-letter a message that is not delivered by then")
    private @Nullable String at;

    /**
     * Checks the options, and returns a function that adds the expiry time to a message's properties. A time to live
     * restarts for each message, because standard input may stay open for days.
     */
    UnaryOperator<Map<String, String>> parse(EpochClock clock, long waitMsMax) {
        if (after != null && at != null) {
            throw new UsageException("--expire-after and --expire-at together (expected: one of them)");
        }
        if (at != null) {
            long expiresAtMs = TimeArgument.future("--expire-at", at, clock.time());
            return properties -> with(properties, expiresAtMs);
        }
        if (after != null) {
            long timeToLiveMs = Amounts.duration("--expire-after", after, Duration.ofMillis(1), Message.DELAY_MAX)
                    .toMillis();
            return properties -> with(
                    properties,
                    MessageExpiry.startMs(dueMs(properties, clock.time()), clock.time(), waitMsMax) + timeToLiveMs);
        }
        return UnaryOperator.identity();
    }

    private static long dueMs(Map<String, String> properties, long nowMs) {
        int level = (int) MessageProperties.number(properties.get(PropertyNames.DELAY_LEVEL), 0);
        long delayMs = level > 0
                ? RetryDelayLevels.delay(level).toMillis()
                : MessageProperties.number(properties.get(PropertyNames.TIMER_DELAY_MS), 0);
        return Math.max(nowMs + delayMs, MessageProperties.number(properties.get(PropertyNames.TIMER_DELIVER_MS), 0));
    }

    private static Map<String, String> with(Map<String, String> properties, long expiresAtMs) {
        Map<String, String> all = new LinkedHashMap<>(properties);
        all.put(PropertyNames.EXPIRES_AT_MS, Long.toString(expiresAtMs));
        return all;
    }
}
