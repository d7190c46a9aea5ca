package io.ternmq.admin;

/**
 * The features that an engine (server, embedded or database) may lack. Every engine supports topics, groups, offsets,
 * messages, dead letters and health.
 */
public enum Capability {
    /**
     * Support for all topic and group settings. An engine without this capability has no write-only topics, compaction, rate
     * limits, retry delays or restrictions on broadcasting.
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
    /**
     * Support for backups. The database engine lacks this capability, because the database has its own backup tools.
     */
    BACKUPS,
    MQTT,
    CLUSTER,
    KAFKA_TRANSACTIONS,
    /** Decoding records. Only a server with a schema registry has this capability. */
    SCHEMAS,
    /** Quotas for each user, which only a server enforces. */
    QUOTAS
}
