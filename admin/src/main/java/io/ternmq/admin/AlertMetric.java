package io.ternmq.admin;

/** The metric that a rule evaluates. */
public enum AlertMetric {
    /** A group's lag in messages. */
    LAG_MESSAGES(100_000),
    /** The age of a group's oldest waiting message, in seconds. */
    LAG_SECONDS(1_800),
    /** The lag in messages of a group with no connected consumers. */
    NO_CONSUMER(0),
    /** The number of a group's messages that were dead-lettered in the last 15 minutes. */
    DEAD_LETTERS(0),
    /** The usage of the data disk, in percent. */
    DISK(90),
    /** The number of corrupt ranges in the log. If the log is read-only or stopped, the value exceeds any threshold. */
    DAMAGE(0),
    /** How far a topic's send rate in the last minute is below its hourly average, in percent. */
    RATE_DROP(80),
    /**
     * How close retention is to deleting a message that a group has not consumed. The value is the percentage of the
     * retention time or size that is used up.
     */
    EXPIRING(80),
    /** The value is 1 if a schedule failed to send its latest message. */
    FAILED_SCHEDULE(0),
    /**
     * The age of the last backup in seconds, if there is one. If the server's backup has failed, the value exceeds any
     * threshold.
     */
    BACKUP_AGE(93_600),
    /** The age of a Kafka producer's open transaction, in seconds.  */
    TRANSACTION_AGE(900),
    /**
     * The severity of each problem that none of the other default rules watches: 1 for a notice, 2 for a warning and 3
     * for a critical one. Versions before 0.4 cannot decode this constant.
     */
    HEALTH(1);

    private final long defaultThreshold;

    AlertMetric(long defaultThreshold) {
        this.defaultThreshold = defaultThreshold;
    }

    public long defaultThreshold() {
        return defaultThreshold;
    }
}
