package io.ternmq.admin;

/**
 * The features that an engine may lack. Every engine supports topics, groups, offsets, messages, dead letters and
 * health.
 */
public enum Capability {
    /**
     * Support for all topic and group settings. An engine without it has no permissions, compaction, rate limits, retry
     * delays or restrictions on broadcasting.
     */
    SETTINGS,
    /**
     * Listing the addresses of clients, and sending requests to clients. Consumer names are listed even without this
     * capability.
     */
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
