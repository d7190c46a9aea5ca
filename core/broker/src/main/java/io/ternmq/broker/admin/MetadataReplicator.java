package io.ternmq.broker.admin;

import io.ternmq.admin.TopicAdmin;
import io.ternmq.protocol.naming.SettingKey;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.catalog.Deletions;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.record.SettingPut;
import java.util.Map;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replicates topics and groups, including their deletion, from the metadata shard to another shard. Topics that exist
 * only in the target shard are left alone. Not thread-safe.
 */
public final class MetadataReplicator {
    /** The polling interval. */
    public static final long EVERY_MS = 200;

    private static final Logger LOG = LoggerFactory.getLogger(MetadataReplicator.class);
    private static final String NAMESPACE = "TERN_SHARDS";
    /**
     * The setting that records the last replicated topic deletion, as its position in the metadata shard's log. A node
     * must not replicate while its own replica of that log ends at or before this position.
     */
    private static final SettingKey TOPICS_DELETED = new SettingKey(NAMESPACE, "topics-deleted");

    private static final SettingKey GROUPS_DELETED = new SettingKey(NAMESPACE, "groups-deleted");

    private final MetadataShardView metadataShard;
    private long seenSourceVersion = -1;
    private long seenTargetVersion = -1;

    public MetadataReplicator(MetadataShardView metadataShard) {
        this.metadataShard = metadataShard;
    }

    /** Replicates pending changes. */
    public void work(AdminService admin) {
        ShardAccess shard = admin.shard();
        long position = metadataShard.position();
        Catalog source = metadataShard.catalog();
        Catalog target = shard.catalog();
        long sourceVersion = source.version();
        long targetVersion = target.version();
        boolean isSeen = sourceVersion == seenSourceVersion && targetVersion == seenTargetVersion;
        if (isSeen
                || position
                        <= Math.max(
                                replicatedPosition(target, TOPICS_DELETED),
                                replicatedPosition(target, GROUPS_DELETED))) {
            return;
        }
        delete(shard, TOPICS_DELETED, source.deletedTopics(), MetadataReplicator::deleteTopic);
        delete(shard, GROUPS_DELETED, source.deletedGroups(), MetadataReplicator::deleteGroup);
        source.topics().stream()
                .filter(topic -> Topics.purpose(topic.name()) == TopicAdmin.Purpose.NORMAL)
                .forEach(topic -> put(admin, topic));
        source.groups().forEach(group -> put(admin, group));
        // Save the versions from before the changes above. If anything changed, the next call compares again.
        seenSourceVersion = sourceVersion;
        seenTargetVersion = targetVersion;
    }

    /**
     * Returns whether the target has applied all topic deletions up to the given position in the metadata shard's log.
     */
    public static boolean hasDeletedTopicsTo(Catalog target, long position) {
        return replicatedPosition(target, TOPICS_DELETED) >= position;
    }

    private static long replicatedPosition(Catalog target, SettingKey key) {
        String marker = target.setting(key);
        return marker == null ? -1 : Long.parseLong(marker);
    }

    private static void put(AdminService admin, Topic topic) {
        Topic known = admin.shard().catalog().topic(topic.name());
        if (known == null || !known.config().equals(topic.config())) {
            attempt("topic " + topic.name(), () -> admin.topics().put(topic.config()));
        }
    }

    private static void put(AdminService admin, GroupConfig group) {
        if (!group.equals(admin.shard().catalog().group(group.name()))) {
            attempt("group " + group.name(), () -> admin.groups().put(group));
        }
    }

    private static void attempt(String what, Runnable change) {
        try {
            change.run();
        } catch (RejectedException e) {
            LOG.warn("Cannot replicate the {} from the metadata shard: {}", what, e.getMessage());
        }
    }

    /**
     * Applies the deletions that have not been replicated yet. Each deletion is stored atomically with its position in
     * the metadata shard's log, so that it is applied only once. Applying it again could delete a new topic or group
     * of the same name.
     */
    private static void delete(
            ShardAccess shard, SettingKey marker, Deletions source, BiConsumer<Decision, String> deletion) {
        Map<String, Long> newer = source.after(replicatedPosition(shard.catalog(), marker));
        newer.forEach((name, position) -> shard.change(decision -> {
            decision.requireSpace(Decision.RECORDS_BYTES);
            decision.append(new SettingPut(marker, Long.toString(position)));
            deletion.accept(decision, name);
        }));
    }

    private static void deleteTopic(Decision decision, String name) {
        if (Topics.purpose(name) == TopicAdmin.Purpose.NORMAL) {
            decision.state().topics().decideDelete(name).ifPresent(decision::append);
            decision.progress().discardTopic(name);
        }
    }

    /** Deletes the group but keeps its offsets. Without them, a recreated group could skip messages. */
    private static void deleteGroup(Decision decision, String name) {
        decision.state().groups().decideDelete(name).ifPresent(decision::append);
    }
}
