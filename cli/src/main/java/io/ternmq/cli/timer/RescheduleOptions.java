package io.ternmq.cli.timer;

import io.ternmq.cli.argument.Amounts;
import io.ternmq.cli.argument.TimeArgument;
import io.ternmq.cli.terminal.UsageException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

final class RescheduleOptions {

    /**
     * The shortest delay for a rescheduled message. To reschedule, the server first stores a copy with the new time
     * and then cancels the original. If the original is delivered between these steps, this delay leaves time to
     * cancel the copy.
     */
    private static final Duration SOONEST = Duration.ofSeconds(2);

    private static final Duration LATEST = Duration.ofDays(3_650);

    @Option(names = "--at", paramLabel = "TIME", description = "deliver at this time: '2026-12-24 18:00', 'in 3 days'")
    private @Nullable String at;

    @Option(names = "--delay", paramLabel = "DURATION", description = "deliver after this delay from now: 90s, 15m")
    private @Nullable String delay;

    @Option(names = "--now", description = "deliver it within two seconds")
    private boolean now;

    /** Returns the delivery time in epoch milliseconds. */
    long dueMs(long nowMs) {
        if ((at == null ? 0 : 1) + (delay == null ? 0 : 1) + (now ? 1 : 0) != 1) {
            throw new UsageException("choose the time with one of --at, --delay and --now");
        }
        if (at != null) {
            return TimeArgument.future("--at", at, nowMs);
        }
        return nowMs + (delay == null ? SOONEST : Amounts.duration("--delay", delay, SOONEST, LATEST)).toMillis();
    }
}
