package io.ternmq.admin;

/**
 * The features that an engine may lack. Every engine supports topics, groups, offsets, messages, dead letters and
 * health.
 */
public enum Capability {
    /**
     * All settings of topics and groups. Without it, there are no permissions, compaction, rate limits, retry delays or
     * restrictions on broadcasting.
     */
    SETTINGS,
    /** The addresses of clients, and requests to them. Every engine lists the names of consumers. */
    MEMBERS,
    IN_FLIGHT,
    TRACES,
    JOBS,
    TIMERS,
    TRANSACTIONS,
    ACCOUNTS,
    KEY_VALUES,
    SCHEDULES,
    ALERTS,
    AUDIT,
    DEFINITIONS,
    HISTORY,
    METRICS,
    /** Backups. A queue in a database lacks them, because it is backed up with its database. */
    BACKUPS,
    MQTT,
    CLUSTER
}
