package io.ternmq.admin;

/** What an engine may lack. Topics, groups, offsets, messages, dead letters and health exist everywhere. */
public enum Capability {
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
