package io.ternmq.admin;

/**
 * The dialect of a cron expression. The dialect cannot be inferred from the number of fields, and it changes the
 * meaning: weekday 2 is Monday in Quartz, and Tuesday in Unix and Spring.
 */
public enum CronForm {
    /** Five fields starting with the minute, as in crontab; weekdays 0 and 7 are Sunday. */
    UNIX,
    /**
     * Six or seven fields starting with the second; weekday 1 is Sunday, and one of the two day fields is {@code ?}.
     */
    QUARTZ,
    /** Six fields starting with the second, as in Spring's {@code @Scheduled}; weekdays 0 and 7 are Sunday. */
    SPRING
}
