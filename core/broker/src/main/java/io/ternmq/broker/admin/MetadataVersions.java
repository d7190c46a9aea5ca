package io.ternmq.broker.admin;

import io.ternmq.protocol.naming.SettingKey;
import io.ternmq.shard.catalog.Deletion;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The settings that order metadata changes. A <i>version</i> is a position in the metadata shard's log, plus {@link
 * #BASE}. Every other shard stores the versions that it has applied, atomically with the changes.
 */
final class MetadataVersions {
    /** In the metadata shard: raised when its log has lost its end, so that versions keep increasing. */
    static final SettingKey BASE = new SettingKey(Deletion.NAMESPACE, "version-base");

    private static final SettingKey TOPICS_DELETED = new SettingKey(Deletion.NAMESPACE, "topics-deleted");
    private static final SettingKey GROUPS_DELETED = new SettingKey(Deletion.NAMESPACE, "groups-deleted");

    private final Function<SettingKey, @Nullable String> settings;

    /** @param settings looks up a shard's settings */
    MetadataVersions(Function<SettingKey, @Nullable String> settings) {
        this.settings = settings;
    }

    /** Returns the key of the version up to which a shard has applied all deletions of this kind. */
    static SettingKey deletedKey(Deletion.Kind kind) {
        return kind == Deletion.Kind.TOPIC ? TOPICS_DELETED : GROUPS_DELETED;
    }

    long base() {
        return get(BASE, 0);
    }

    /**
     * Returns the version up to which no deletion of this kind may be applied any more. A snapshot reflects all earlier
     * deletions, including those from before the shard existed, which some replicas of the metadata shard remember.
     */
    long deleted(Deletion.Kind kind) {
        return Math.max(get(deletedKey(kind), -1), get(Deletion.APPLIED_VERSION, 0) - 1);
    }

    boolean hasApplied(Deletion deletion) {
        return deleted(deletion.kind()) >= deletion.version();
    }

    /** Returns the lowest version of a snapshot that includes every change that the shard has applied. */
    long snapshotMin() {
        long deleted = Math.max(deleted(Deletion.Kind.TOPIC), deleted(Deletion.Kind.GROUP));
        return Math.max(get(Deletion.APPLIED_VERSION, 0), deleted + 1);
    }

    private long get(SettingKey key, long absent) {
        String value = settings.apply(key);
        return value == null ? absent : Long.parseLong(value);
    }
}
