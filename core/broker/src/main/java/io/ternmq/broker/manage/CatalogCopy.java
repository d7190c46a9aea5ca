package io.ternmq.broker.manage;

import io.ternmq.broker.catalog.Catalog;
import io.ternmq.broker.catalog.Deletions;
import io.ternmq.broker.catalog.GroupConfig;
import io.ternmq.broker.catalog.SettingKey;
import io.ternmq.broker.catalog.Topic;
import io.ternmq.broker.command.Decision;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.command.StateCommand;
import io.ternmq.broker.record.SettingPut;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replicates topics and groups, including their deletion, from the metadata shard to another shard. Topics that exist
 * only in the target shard are left alone. Not thread-safe.
 */
public final class CatalogCopy {
    /** The polling interval. */
    public static final long EVERY_MS = 200;

    private static final Logger LOG = LoggerFactory.getLogger(CatalogCopy.class);
    private static final String NAMESPACE = "TERN_SHARDS";
    /**
     * The position in the metadata shard's log of the last replicated deletion. A node whose replica of that log is
     * shorter must not replicate from it.
     */
    private static final SettingKey TOPICS_DELETED = new SettingKey(NAMESPACE, "topics-deleted");

    private static final SettingKey GROUPS_DELETED = new SettingKey(NAMESPACE, "groups-deleted");

    private final FirstShard first;
    private long seenThere = -1;
    private long seenHere = -1;

    public CatalogCopy(FirstShard first) {
        this.first = first;
    }

    /** Replicates pending changes. */
    public void work(Desk desk) {
        ShardAccess shard = desk.shard();
        long position = first.position();
        Catalog there = first.catalog();
        Catalog here = shard.catalog();
        long versionThere = there.version();
        long versionHere = here.version();
        boolean isSeen = versionThere == seenThere && versionHere == seenHere;
        if (isSeen || position <= Math.max(copied(here, TOPICS_DELETED), copied(here, GROUPS_DELETED))) {
            return;
        }
        delete(shard, TOPICS_DELETED, there.deletedTopics(), CatalogCopy::deleteTopic);
        delete(shard, GROUPS_DELETED, there.deletedGroups(), CatalogCopy::deleteGroup);
        there.topics().stream()
                .filter(topic -> Topics.Purpose.of(topic.name()) == Topics.Purpose.NORMAL)
                .forEach(topic -> put(desk, topic));
        there.groups().forEach(group -> put(desk, group));
        seenThere = versionThere;
        seenHere = versionHere; // changes made in this round are compared once more in the next
    }

    private static long copied(Catalog here, SettingKey key) {
        String noted = here.setting(key);
        return noted == null ? -1 : Long.parseLong(noted);
    }

    private static void put(Desk desk, Topic topic) {
        Topic known = desk.shard().catalog().topic(topic.name());
        if (known == null || !known.config().equals(topic.config())) {
            attempt("topic " + topic.name(), () -> {
                var unused = desk.topics().put(topic.config());
            });
        }
    }

    private static void put(Desk desk, GroupConfig group) {
        if (!group.equals(desk.shard().catalog().group(group.name()))) {
            attempt("group " + group.name(), () -> {
                var unused = desk.groups().put(group);
            });
        }
    }

    private static void attempt(String what, Runnable change) {
        try {
            change.run();
        } catch (RefusedException e) {
            LOG.warn("Cannot replicate the {} from the metadata shard: {}", what, e.getMessage());
        }
    }

    private interface Deletion {
        void decide(Decision decision, String name);
    }

    /**
     * Records each deletion's position atomically with the deletion, so that it is applied only once: the name may be
     * reused soon.
     */
    private static void delete(ShardAccess shard, SettingKey noted, Deletions there, Deletion deletion) {
        Map<String, Long> newer = there.after(copied(shard.catalog(), noted));
        newer.forEach((name, position) -> {
            boolean unused = shard.<Boolean>ask(outcome -> new StateCommand<>(
                    true,
                    decision -> {
                        decision.requireRoom(Decision.RECORDS_BYTES);
                        decision.append(new SettingPut(noted, Long.toString(position)));
                        deletion.decide(decision, name);
                        return true;
                    },
                    outcome));
        });
    }

    private static void deleteTopic(Decision decision, String name) {
        if (Topics.Purpose.of(name) == Topics.Purpose.NORMAL) {
            decision.state().topics().decideDelete(name).ifPresent(decision::append);
            decision.progress().forgetTopic(name);
        }
    }

    /** Keeps the group's offsets; otherwise a recreated group could skip messages. */
    private static void deleteGroup(Decision decision, String name) {
        decision.state().groups().decideDelete(name).ifPresent(decision::append);
    }
}
