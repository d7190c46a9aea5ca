package io.ternmq.protocol.legacy;

import io.ternmq.protocol.naming.SettingKey;
import io.ternmq.protocol.state.StateId;
import io.ternmq.protocol.state.StateKind;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The key-value entries in which feature level 2, and a database queue, store the server's own state. */
public final class LegacyKeys {
    /** The namespace of all MQTT state. */
    public static final String MQTT = "TERN_MQTT";

    private static final Map<StateKind, Form> BY_KIND = new EnumMap<>(StateKind.class);
    private static final Map<String, List<Form>> BY_NAMESPACE = new HashMap<>();

    /** Version 0.1 treats every namespace that begins like this as its own. */
    private static final List<String> RESERVED_PREFIXES =
            List.of("TERN_SCHEDULE", "TERN_ALERT", "TERN_ACCOUNT", MQTT, "TERN_GROUP");

    static {
        add(StateKind.ACCOUNT, "TERN_ACCOUNT", "", 1);
        add(StateKind.ACCESS_TOKEN, "TERN_ACCOUNT_TOKEN", "", 1);
        add(StateKind.HAS_USERS, "TERN_ACCOUNT_STATE", "has-users", 0);
        add(StateKind.KEY_FINGERPRINT, "TERN_ACCOUNT_STATE", "key-fingerprint", 0);
        add(StateKind.ALERT_RULE, "TERN_ALERT_RULE", "", 1);
        add(StateKind.ALERT_CHANNEL, "TERN_ALERT_CHANNEL", "", 1);
        add(StateKind.ALERT_SILENCE, "TERN_ALERT_SILENCE", "", 1);
        add(StateKind.NOTIFIED_ALERTS, "TERN_ALERT_TOLD", "", 1);
        add(StateKind.GROUP_STATE, "TERN_GROUP", "", 1);
        add(StateKind.GROUP_MEMBER, "TERN_GROUP_MEMBER", "", 2);
        add(StateKind.OFFSET_METADATA, "TERN_GROUP_OFFSET", "", 3);
        add(StateKind.QUEUE_LOCK, "TERN_QUEUE_LOCKS", "", 3);
        add(StateKind.LANE, "TERN_LANES", "", 3);
        add(StateKind.REQUEST_MODE, "TERN_MESSAGE_REQUEST_MODE", "", 2);
        add(StateKind.REDRIVE_MARKS, "TERN_DLQ_REDRIVEN", "", 3, "/");
        add(StateKind.SCHEDULE, "TERN_SCHEDULE", "", 1);
        add(StateKind.SCHEDULE_PROGRESS, "TERN_SCHEDULE_PROGRESS", "", 1);
        add(StateKind.LIVE_SETTING, "TERN_SERVER", "", 1);
        add(StateKind.REPLICATION_FACTOR, "TERN_CLUSTER", "replicas", 0);
        add(StateKind.CLOCK_JUMPS, "TERN_TIME", "unseen", 0);
        add(StateKind.CLOCK_HISTORY, "TERN_BACKUP", "clock", 0);
        add(StateKind.SWEEP_BEFORE, "TERN_RETENTION", "sweep-before", 0);
        add(StateKind.RETENTION_UNTIL, "TERN_RETENTION", "until", 0);
        add(StateKind.TOPIC_DELETED_AT, "TERN_DELETED_TOPIC", "", 1);
        add(StateKind.LAST_BACKUP, "TERN_BACKUP", "last", 0);
        add(StateKind.LAST_OWN_BACKUP, "TERN_BACKUP", "last-own", 0);
        add(StateKind.BACKUP_ATTEMPTS, "TERN_BACKUP", "attempts", 0);
        add(StateKind.BACKUP_POSITIONS, "TERN_BACKUP", "positions", 0);
        add(StateKind.RESTORE_ID, "TERN_BACKUP", "restore-id", 0);
        add(StateKind.RESTORE_POINT, "TERN_BACKUP", "restore-point", 0);
        add(StateKind.RETENTION_HOLD, "TERN_BACKUP", "retention-hold", 0);
        add(StateKind.ADDED_SHARD, SettingKey.PARTITIONER, "added-shard", 0);
        add(StateKind.MQTT_SESSION, MQTT, "session/", 1);
        add(StateKind.MQTT_SUBSCRIPTIONS, MQTT, "more/", 2, "/");
        add(StateKind.MQTT_FLIGHT, MQTT, "flight/", 1);
        add(StateKind.MQTT_EXPIRY, MQTT, "expires/", 1);
        add(StateKind.MQTT_DROPPED, MQTT, "dropped/", 1);
        add(StateKind.MQTT_UNPARKED, MQTT, "unparked/", 1);
        add(StateKind.MQTT_WILL, MQTT, "will/", 1);
        add(StateKind.MQTT_RECEIPT, MQTT, "received/", 2, "/");
        add(StateKind.MQTT_RETAINED, MQTT, "retained/", 1);
        add(StateKind.MQTT_RETAINED_PAGED, MQTT, "retained-paged", 0);
        add(StateKind.MQTT_PAGE, MQTT, "page/", 2, "/");
        add(StateKind.MQTT_DELAYED, MQTT, "delayed", 0);
        add(StateKind.MQTT_QUEUED, MQTT, "queued", 0);
        add(StateKind.MQTT_TOPIC_MAP, MQTT, "topic-map", 0);
        add(StateKind.MQTT_GROUP_START, MQTT, "shared/", 2, "/");
        add(StateKind.MQTT_FOLLOWED, MQTT, "followed/", 1);
        add(StateKind.MQTT_LINK_EPOCH, MQTT, "epoch/", 1);
        add(StateKind.MQTT_HOME_EPOCH, MQTT, "epoch", 0);
        add(StateKind.MQTT_LEGACY_TOPIC_ID, MQTT, "legacy-topic-id", 0);
        add(StateKind.APPLIED_VERSION, "TERN_SHARDS", "version", 0);
        add(StateKind.VERSION_BASE, "TERN_SHARDS", "version-base", 0);
        add(StateKind.TOPICS_DELETED, "TERN_SHARDS", "topics-deleted", 0);
        add(StateKind.GROUPS_DELETED, "TERN_SHARDS", "groups-deleted", 0);
        add(StateKind.DELETING_TOPIC, "TERN_SHARDS", "deleting-topic ", 1);
        add(StateKind.DELETING_GROUP, "TERN_SHARDS", "deleting-group ", 1);
        add(StateKind.DELETING_GROUP_WITH_OFFSETS, "TERN_SHARDS", "deleting-group-with-offsets ", 1);
        add(StateKind.DEAD_LETTER_RETENTION_COPIED, "TERN_SHARDS", "dead-letter-retention-copied", 0);
    }

    /** A key is the prefix and the joined names. Only the last name may contain the separator. */
    private record Form(StateKind kind, String namespace, String prefix, int nameCount, String separator) {}

    private LegacyKeys() {}

    private static void add(StateKind kind, String namespace, String prefix, int nameCount) {
        add(kind, namespace, prefix, nameCount, " ");
    }

    private static void add(StateKind kind, String namespace, String prefix, int nameCount, String separator) {
        var form = new Form(kind, namespace, prefix, nameCount, separator);
        BY_KIND.put(kind, form);
        BY_NAMESPACE.computeIfAbsent(namespace, absent -> new ArrayList<>()).add(form);
    }

    /** Returns whether an entry of this namespace could be read as state. Clients cannot use it at any level. */
    public static boolean isReserved(String namespace) {
        return BY_NAMESPACE.containsKey(namespace) || RESERVED_PREFIXES.stream().anyMatch(namespace::startsWith);
    }

    /** Returns the entry's key for a row whose kind has one. */
    public static SettingKey keyOf(StateId id) {
        Form form = Objects.requireNonNull(BY_KIND.get(id.kind()), id.kind().name());
        return new SettingKey(form.namespace, form.prefix + String.join(form.separator, id.names()));
    }

    /** Returns the row that an entry stands for; null if it is an ordinary entry. */
    public static @Nullable StateId idOf(SettingKey key) {
        for (Form form : BY_NAMESPACE.getOrDefault(key.namespace(), List.of())) {
            if (form.nameCount == 0 && key.key().equals(form.prefix)) {
                return new StateId(form.kind, List.of());
            } else if (form.nameCount > 0 && key.key().startsWith(form.prefix)) {
                String[] names = key.key().substring(form.prefix.length()).split(form.separator, form.nameCount);
                return names.length == form.nameCount ? new StateId(form.kind, List.of(names)) : null;
            }
        }
        return null;
    }
}
