package io.ternmq.admin;

/** What an engine may lack. Topics, groups, offsets, messages, dead letters and health exist everywhere. */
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
