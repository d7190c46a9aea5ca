package io.ternmq.admin;

/**
 * The features that an engine may lack. Every engine supports topics, groups, offsets, messages, dead letters and
 * health.
 */
public enum Capability {
    /** Settings of topics and groups beyond the number of partitions. */
    SETTINGS,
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
    CLUSTER
}
