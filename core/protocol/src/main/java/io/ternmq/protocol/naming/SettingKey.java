package io.ternmq.protocol.naming;

/** The key of a key-value setting stored in the broker, such as a topic's queue order. */
public record SettingKey(String namespace, String key) {
    /** The namespace for schedules. Clients can change them only through dedicated requests, which validate them. */
    public static final String SCHEDULES = "TERN_SCHEDULE";

    public static final String SCHEDULE_PROGRESS = SCHEDULES + "_PROGRESS";

    /** The namespace for alerts. The addresses of their notification channels are secret. */
    public static final String ALERTS = "TERN_ALERT";

    /** User accounts. Their credentials are secret. */
    public static final String ACCOUNTS = "TERN_ACCOUNT";

    public static final String ACCOUNT_TOKENS = ACCOUNTS + "_TOKEN";

    /** The namespace for state that belongs to no single account, such as whether any user exists. */
    public static final String ACCOUNT_STATE = ACCOUNTS + "_STATE";

    /** MQTT persistent sessions and retained messages. */
    public static final String MQTT = "TERN_MQTT";

    /** The topics' partition maps and fences, and which topics use the unified key mapping. */
    public static final String PARTITIONER = "TERN_PARTITIONER";

    /**
     * The namespace for backup state: the last backups taken and, after a restore, the restore's id and the time until
     * which retention is suspended.
     */
    public static final String BACKUP = "TERN_BACKUP";
    /** Server settings that were changed while the server ran. */
    public static final String SERVER = "TERN_SERVER";

    /** What a shard stores about its cluster, such as the replication factor. */
    public static final String CLUSTER = "TERN_CLUSTER";

    /** The namespace for the state of per-topic retention. */
    public static final String RETENTION = "TERN_RETENTION";

    /** The namespace that maps the name of a deleted topic to the log position of its deletion. */
    public static final String DELETED_TOPICS = "TERN_DELETED_TOPIC";

    /** The prefix of the namespaces whose keys begin with the name of a group, and that end with that group. */
    public static final String GROUPS = "TERN_GROUP";

    /** Returns whether the value must never be exposed. */
    public boolean isSecret() {
        return namespace.startsWith(ALERTS) || namespace.startsWith(ACCOUNTS);
    }

    /**
     * Returns whether the namespace is internal to the broker, so clients can neither read nor change it as a setting.
     */
    public static boolean isInternal(String namespace) {
        return namespace.startsWith(SCHEDULES)
                || namespace.startsWith(ALERTS)
                || namespace.startsWith(ACCOUNTS)
                || namespace.startsWith(MQTT)
                || namespace.startsWith(GROUPS)
                || namespace.equals(BACKUP)
                || namespace.equals(SERVER)
                || namespace.equals(CLUSTER)
                || namespace.equals(RETENTION)
                || namespace.equals(DELETED_TOPICS)
                || namespace.equals(PARTITIONER);
    }
}
