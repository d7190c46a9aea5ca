package io.ternmq.schedule;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.CronForm;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import org.jspecify.annotations.Nullable;

/**
 * The fire times of a cron expression in a time zone. Daylight saving transitions are handled in two ways:
 * <ul>
 * <li>An expression with a wildcard hour follows elapsed time, so "every ten minutes" holds across a transition.
 * <li>Any other expression names times of day. A time that occurs twice fires the first time, and a skipped time fires
 * at the transition.
 * </ul>
 */
final class CronTicks implements Ticks {
    private final CronExpression times;
    private final ZoneRules rules;

    private CronTicks(CronExpression cron, ZoneId zone) {
        this.times = cron;
        this.rules = zone.getRules();
    }

    /** Throws {@link AdminException} if the expression is invalid in its dialect. */
    static CronTicks of(Timing.Cron timing) {
        try {
            return new CronTicks(CronExpression.parse(timing.expression(), timing.form()), timing.zone());
        } catch (IllegalArgumentException invalid) {
            throw AdminException.invalid("cron: " + timing.expression() + " (expected: " + syntaxHint(timing.form())
                    + "; " + invalid.getMessage() + ")");
        }
    }

    private static String syntaxHint(CronForm form) {
        return switch (form) {
            case UNIX -> "minute, hour, day, month, weekday, such as '30 8 * * 1-5'";
            case QUARTZ -> "second, minute, hour, day, month, weekday, perhaps year, such as '0 30 8 ? * MON-FRI'";
            case SPRING -> "second, minute, hour, day, month, weekday, such as '0 30 8 * * MON-FRI'";
        };
    }

    @Override
    public long after(long timeMs) {
        Instant instant = Instant.ofEpochMilli(timeMs);
        Instant next = times.hasWildcardHour() ? byRealTime(instant) : byTimeOfDay(instant);
        return next == null ? NEVER : next.toEpochMilli();
    }

    /**
     * Returns the next fire time of an expression that follows elapsed time. The zone offset is constant only between
     * daylight saving transitions, so the search restarts at each transition.
     */
    private @Nullable Instant byRealTime(Instant instant) {
        Instant from = instant;
        while (true) {
            ZoneOffset offset = rules.getOffset(from);
            ZoneOffsetTransition change = rules.nextTransition(from);
            LocalDateTime local = times.next(LocalDateTime.ofInstant(from, offset));
            Instant next = local == null ? null : local.toInstant(offset);
            if (next == null || change == null || next.isBefore(change.getInstant())) {
                return next;
            }
            Instant changed = change.getInstant();
            LocalDateTime first = times.next(change.getDateTimeAfter().minusSeconds(1));
            if (first != null && first.equals(change.getDateTimeAfter())) {
                return changed;
            }
            from = changed;
        }
    }

    private @Nullable Instant byTimeOfDay(Instant instant) {
        LocalDateTime from = LocalDateTime.ofInstant(instant, rules.getOffset(instant));
        ZoneOffsetTransition last = rules.previousTransition(instant.plusMillis(1));
        if (last != null && last.isOverlap() && from.isBefore(last.getDateTimeBefore())) {
            // skip the second occurrence of the repeated hour; its times fired during the first occurrence
            from = last.getDateTimeBefore().minusSeconds(1);
        }
        while (true) {
            LocalDateTime local = times.next(from);
            if (local == null) {
                return null;
            }
            Instant next = instant(local);
            if (next.isAfter(instant)) {
                return next;
            }
            from = local;
        }
    }

    private Instant instant(LocalDateTime local) {
        ZoneOffsetTransition change = rules.getTransition(local);
        if (change != null && change.isGap()) {
            return change.getInstant();
        }
        return local.toInstant(change == null ? rules.getOffset(local) : change.getOffsetBefore());
    }
}
