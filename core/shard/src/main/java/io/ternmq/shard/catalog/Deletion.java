package io.ternmq.shard.catalog;

import io.ternmq.protocol.naming.SettingKey;
import java.util.Arrays;
import java.util.Optional;

/**
 * The deletion of a topic or group by the metadata shard, which every other shard applies once. Until all have, the
 * metadata shard stores it as a <i>tombstone</i>, and refuses to create that name again. A tombstone is an ordinary
 * setting, so nodes of an older version replicate it without having to understand it.
 *
 * @param version the deletion's place in the order of all metadata changes
 */
public record Deletion(Kind kind, String name, long version) {
    /** The namespace of the settings with which shards coordinate their metadata. */
    public static final String NAMESPACE = "TERN_SHARDS";

    /** In every shard but the metadata shard: the version of the newest metadata that the shard has begun to apply. */
    public static final SettingKey APPLIED_VERSION = new SettingKey(NAMESPACE, "version");

    public enum Kind {
        TOPIC("deleting-topic "),
        GROUP("deleting-group "),
        GROUP_WITH_OFFSETS("deleting-group-with-offsets ");

        private final String keyPrefix;

        Kind(String keyPrefix) {
            this.keyPrefix = keyPrefix;
        }

        /** Returns the key of the tombstone, whose value is the version. */
        public SettingKey tombstone(String name) {
            return new SettingKey(NAMESPACE, keyPrefix + name);
        }
    }

    /** Returns the deletion that a setting stores; empty if the setting is no tombstone. */
    public static Optional<Deletion> ofTombstone(SettingKey key, String value) {
        if (!key.namespace().equals(NAMESPACE)) {
            return Optional.empty();
        }
        return Arrays.stream(Kind.values())
                .filter(kind -> key.key().startsWith(kind.keyPrefix))
                .findFirst()
                .map(kind -> new Deletion(kind, key.key().substring(kind.keyPrefix.length()), Long.parseLong(value)));
    }
}
