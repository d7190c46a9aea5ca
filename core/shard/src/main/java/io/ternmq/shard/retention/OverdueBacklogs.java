package io.ternmq.shard.retention;

import io.ternmq.admin.problem.NodeRules;
import io.ternmq.admin.problem.RetentionRules.OverdueBacklog;
import io.ternmq.admin.problem.TopicBlocks;
import io.ternmq.admin.problem.TopicBlocks.Candidate;
import io.ternmq.log.CommitLog;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The backlogs that retention keeps only for their consumers. When the disk is low, the topics that feed them reject
 * sends, so that the others can use the remaining space. Shard thread only, except {@link #list}.
 */
public final class OverdueBacklogs {
    /** On a low disk, the backlogs that block nothing take at most this fraction of the space that is left for sends. */
    private static final int HEADROOM_DIVISOR = 8;

    private final CommitLog log;
    private final GroupHolds holds;
    private Map<String, Candidate> known = Map.of();
    private volatile List<OverdueBacklog> listed = List.of();
    private Map<String, Supplier<RejectedException>> rejections = Map.of();
    private boolean needsSurveys;

    public OverdueBacklogs(CommitLog log, GroupHolds holds) {
        this.log = log;
        this.holds = holds;
    }

    /** Returns the backlogs that are older than the server's retention time, or block sends. Thread-safe. */
    public List<OverdueBacklog> list() {
        return listed;
    }

    /** Returns null unless the topic rejects sends. */
    public @Nullable Supplier<RejectedException> rejection(String topic) {
        return rejections.isEmpty() ? null : rejections.get(topic);
    }

    boolean blocksSends() {
        return !rejections.isEmpty();
    }

    /** Returns whether there is a backlog whose growth must be watched. */
    boolean needsSurveys() {
        return needsSurveys;
    }

    /**
     * @param found by the topic that stores the backlog
     * @param isComplete false if a shard did not tell its groups. The last known backlogs then stay, as their messages do
     */
    void update(Map<String, Candidate> found, boolean isComplete) {
        Map<String, Candidate> all = new LinkedHashMap<>(found);
        if (!isComplete) {
            known.forEach(all::putIfAbsent);
        }
        known = all;
        Map<String, OverdueBacklog> causes = causes();
        Map<String, OverdueBacklog> shown = new LinkedHashMap<>();
        needsSurveys = !causes.isEmpty();
        for (Candidate each : all.values()) {
            OverdueBacklog backlog = each.backlog();
            if (backlog.ageMs() > log.retention().ageMs() && !holdsReferences(backlog.topic())) {
                needsSurveys = true;
                if (!backlog.isUnresolved()) {
                    shown.put(backlog.topic(), backlog);
                }
            }
        }
        Map<String, Supplier<RejectedException>> blocked = new HashMap<>();
        causes.forEach((topic, cause) -> {
            shown.put(cause.topic(), cause);
            blocked.put(
                    topic,
                    () -> new RejectedException(ErrorCode.OVER_QUOTA, cause.rejection(topic, "the disk is low")));
        });
        listed = List.copyOf(shown.values());
        rejections = blocked;
    }

    private Map<String, OverdueBacklog> causes() {
        if (known.isEmpty()) {
            return Map.of();
        }
        long freeBytes = log.growthBytesMax();
        if (freeBytes
                >= NodeRules.lowDiskBytes(log.reservedBytes(), log.diskSpace().totalBytes())) {
            return Map.of();
        }
        Map<String, List<String>> topics = holds.topicsByGroup();
        return new TopicBlocks(group -> topics.getOrDefault(group, List.of()), OverdueBacklogs::takesSends)
                .choose(known.values(), (freeBytes - log.reservedBytes()) / HEADROOM_DIVISOR);
    }

    /** A session's queue only points to messages, which their own topics count. */
    private static boolean holdsReferences(String topic) {
        return topic.startsWith(Names.MQTT_GROUP);
    }

    private static boolean takesSends(String topic) {
        return !Names.isInternalTopic(topic) || topic.equals(Names.DEVICES_TOPIC);
    }
}
