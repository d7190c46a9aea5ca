package io.ternmq;

import java.time.Duration;
import java.time.ZoneId;
import java.util.Locale;
import java.util.Optional;

/**
 * A recurring message that TernMQ sends on a cron expression or at a fixed interval, regardless of how many
 * application instances are running.
 * <pre>{@code
 * Schedule.cron("daily-report", CronForm.UNIX, "30 8 * * 1-5", Message.to("reports").body("all")).timeZone(ZoneId.of("Europe/Berlin"))
 * Schedule.every("heartbeat", Duration.ofMinutes(5), Message.to("beats"))
 * }</pre>
 *
 * <p>Immutable: each setter returns a copy.
 */
public final class Schedule {

    private final String name;
    private final Message message;
    private final Optional<CronForm> form;
    private final String cron;
    private final Duration interval;
    private final ZoneId timeZone;
    private final MissedTicks missed;

    private Schedule(
            String name,
            Message message,
            Optional<CronForm> form,
            String cron,
            Duration interval,
            ZoneId timeZone,
            MissedTicks missed) {
        this.name = name;
        this.message = message;
        this.form = form;
        this.cron = cron;
        this.interval = interval;
        this.timeZone = timeZone;
        this.missed = missed;
    }

    /**
     * The dialect of a cron expression. The dialects number weekdays differently: day 2 is Monday in Quartz, and
     * Tuesday in Unix and Spring.
     */
    public enum CronForm {
        /** Five fields, starting with the minute, as in a crontab. */
        UNIX,
        /** Six or seven fields, starting with the second; one of the two day fields is {@code ?}. */
        QUARTZ,
        /** Six fields, starting with the second, as in Spring's {@code @Scheduled}. */
        SPRING
    }

    /** The misfire policy: how to handle runs that were missed, for example during an outage. */
    public enum MissedTicks {
        /** Sends one message, for the latest missed run. */
        LATEST,
        /** Sends one message per missed run, for at most the latest 1,000. */
        ALL,
        /** Skips missed runs. */
        NONE
    }

    /**
     * Creates a cron schedule.
     *
     * @param name the schedule name: letters, digits, dots, hyphens and underscores
     * @param form the cron dialect
     * @param expression an expression such as {@code 30 8 * * 1-5}
     * @param message the message to send; must not be delayed
     * @return a schedule in this process's default time zone
     */
    public static Schedule cron(String name, CronForm form, String expression, Message message) {
        return new Schedule(
                name,
                message,
                Optional.of(form),
                expression,
                Duration.ZERO,
                ZoneId.systemDefault(),
                MissedTicks.LATEST);
    }

    /**
     * Creates a fixed-interval schedule.
     *
     * @param name the schedule name: letters, digits, dots, hyphens and underscores
     * @param interval the time between messages, 1 s to 366 days
     * @param message the message to send; must not be delayed
     * @return a schedule that first fires after one interval
     */
    public static Schedule every(String name, Duration interval, Message message) {
        return new Schedule(name, message, Optional.empty(), "", interval, ZoneId.systemDefault(), MissedTicks.LATEST);
    }

    /**
     * Sets the time zone of the cron expression.
     *
     * @param zone a zone such as Europe/Berlin
     * @return a modified copy
     */
    public Schedule timeZone(ZoneId zone) {
        return new Schedule(name, message, form, cron, interval, zone, missed);
    }

    /**
     * Sets the misfire policy.
     *
     * @param what the policy; {@link MissedTicks#LATEST} by default
     * @return a modified copy
     */
    public Schedule missed(MissedTicks what) {
        return new Schedule(name, message, form, cron, interval, timeZone, what);
    }

    /**
     * Returns the schedule's name.
     *
     * @return the name
     */
    public String name() {
        return name;
    }

    /**
     * Returns the message to send.
     *
     * @return the message
     */
    public Message message() {
        return message;
    }

    /**
     * Returns the cron dialect.
     *
     * @return the dialect, or empty for an interval schedule
     */
    public Optional<CronForm> form() {
        return form;
    }

    /**
     * Returns the cron expression.
     *
     * @return the expression, or an empty string for an interval schedule
     */
    public String cron() {
        return cron;
    }

    /**
     * Returns the time between messages.
     *
     * @return the interval, or zero for a cron schedule
     */
    public Duration interval() {
        return interval;
    }

    /**
     * Returns the time zone of the cron expression.
     *
     * @return the zone
     */
    public ZoneId timeZone() {
        return timeZone;
    }

    /**
     * Returns the misfire policy.
     *
     * @return the policy
     */
    public MissedTicks missed() {
        return missed;
    }

    @Override
    public String toString() {
        return name + ": "
                + form.map(how -> cron + " (" + how.name().toLowerCase(Locale.ROOT) + ", " + timeZone + ")")
                        .orElse("every " + interval)
                + " to " + message.topic();
    }
}
