package io.ternmq.shard.retention;

import io.ternmq.admin.problem.NodeRules;
import io.ternmq.admin.problem.RetentionRules.OverdueBacklog;
import io.ternmq.log.CommitLog;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The backlogs that retention keeps only for their consumers. When the disk is low, the topics with the largest ones
 * reject sends, so that the others can use the remaining space. Shard thread only, except {@link #list}.
 */
public final class OverdueBacklogs {
    /** Backlogs are not the cause of a low disk while they take less than this fraction of its remaining space. */
    private static final int HEADROOM_DIVISOR = 8;

    /** A backlog that is less than this fraction of the largest one blocks no sends. */
    private static final int LARGEST_DIVISOR = 10;

    private final CommitLog log;
    private volatile List<OverdueBacklog> listed = List.of();
    private Map<String, Supplier<RejectedException>> rejections = Map.of();

    public OverdueBacklogs(CommitLog log) {
        this.log = log;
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

    /** @param found at most one for each topic */
    void update(List<OverdueBacklog> found) {
        long blockingBytes = blockingBytes(found);
        List<OverdueBacklog> shown = new ArrayList<>();
        Map<String, Supplier<RejectedException>> blocked = new HashMap<>();
        for (OverdueBacklog backlog : found) {
            if (backlog.bytes() >= blockingBytes && takesSends(backlog.topic())) {
                shown.add(backlog.blocking());
                blocked.put(
                        backlog.topic(),
                        () -> new RejectedException(ErrorCode.OVER_QUOTA, backlog.rejection("the disk is low")));
            } else if (backlog.ageMs() > log.retention().ageMs() && !holdsReferences(backlog.topic())) {
                shown.add(backlog);
            }
        }
        listed = List.copyOf(shown);
        rejections = blocked;
    }

    /** A session's queue only points to messages, which their own topics count. */
    private static boolean holdsReferences(String topic) {
        return topic.startsWith(Names.MQTT_GROUP);
    }

    /** Retries and dead letters are part of consuming, which must go on. */
    private static boolean takesSends(String topic) {
        return !Names.isGroupTopic(topic) && (!Names.isInternalTopic(topic) || topic.equals(Names.DEVICES_TOPIC));
    }

    private long blockingBytes(List<OverdueBacklog> found) {
        if (found.isEmpty()) {
            return Long.MAX_VALUE;
        }
        long freeBytes = log.growthBytesMax();
        long allBytes = found.stream().mapToLong(OverdueBacklog::bytes).sum();
        if (freeBytes
                        >= NodeRules.lowDiskBytes(
                                log.reservedBytes(), log.diskSpace().totalBytes())
                || allBytes < (freeBytes - log.reservedBytes()) / HEADROOM_DIVISOR) {
            return Long.MAX_VALUE;
        }
        return found.stream().mapToLong(OverdueBacklog::bytes).max().orElseThrow() / LARGEST_DIVISOR;
    }
}
