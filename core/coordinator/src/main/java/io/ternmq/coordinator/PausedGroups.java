package io.ternmq.coordinator;

import io.ternmq.broker.member.CoordinatedMember;
import io.ternmq.broker.member.CoordinatedMembers;
import io.ternmq.coordinator.ShardOffsets.HasEveryOffset;
import io.ternmq.node.LocalShard;
import io.ternmq.node.Node;
import io.ternmq.shard.catalog.GroupConfig;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether the members of a paused group give up their partitions. Normally they keep them, and only their
 * fetches are held back, because a consumer that gets a partition without an offset starts at its end.
 *
 * <p>A fetch names no group, however, so a running group's member with the same host and client id is held back too.
 * For its sake the partitions are withheld, once the paused group has an offset in each. Thread-safe.
 */
final class PausedGroups {
    private static final long CHECK_INTERVAL_MS = 1_000;
    private static final Logger LOG = LoggerFactory.getLogger(PausedGroups.class);

    private final LocalShard shard;
    private final Executor executor;
    private final Consumer<String> onChanged;
    private final Map<String, Pause> pauses = new ConcurrentHashMap<>();

    private static final class Pause {
        /** Is {@link Long#MAX_VALUE} during a check. */
        volatile long nextCheckMs;

        volatile boolean withholds;
    }

    private record Reader(String host, String clientId, String topic) {
        static Stream<Reader> of(CoordinatedMember member) {
            return member.partitions().keySet().stream()
                    .map(topic -> new Reader(CoordinatedMember.hostOf(member.address()), member.clientId(), topic));
        }
    }

    /**
     * @param executor runs the checks, which read all members; at most one for each group at a time
     * @param onChanged receives a group for which {@link #withholds} has a new result
     */
    PausedGroups(LocalShard shard, Executor executor, Consumer<String> onChanged) {
        this.shard = shard;
        this.executor = executor;
        this.onChanged = onChanged;
    }

    /** Returns the latest decision, and starts another check if one is due. Shard thread only. */
    boolean withholds(String group, long nowMs) {
        if (!isPaused(group, nowMs)) {
            forget(group);
            return false;
        }
        Pause pause = pauses.computeIfAbsent(group, _ -> new Pause());
        if (nowMs >= pause.nextCheckMs) {
            pause.nextCheckMs = Long.MAX_VALUE;
            var _ = CompletableFuture.completedFuture(group)
                    .thenComposeAsync(name -> check(name, nowMs), executor)
                    .exceptionally(failure -> {
                        LOG.debug("Failed to check the offsets of the paused group {}, retrying", group, failure);
                        return pause.withholds;
                    })
                    .thenAccept(withholds -> {
                        boolean isChanged = withholds != pause.withholds;
                        pause.withholds = withholds;
                        pause.nextCheckMs = nowMs + CHECK_INTERVAL_MS;
                        if (isChanged) {
                            onChanged.accept(group);
                        }
                    });
        }
        return pause.withholds;
    }

    void forget(String group) {
        pauses.remove(group);
    }

    private boolean isPaused(String group, long nowMs) {
        GroupConfig config = shard.broker().catalog().group(group);
        return config != null && config.isPaused(nowMs);
    }

    private CompletableFuture<Boolean> check(String group, long nowMs) {
        CoordinatedMembers members = shard.broker().coordinatedMembers();
        Set<Reader> own =
                new HashSet<>(members.of(group).stream().flatMap(Reader::of).toList());
        boolean delaysOthers = members.groups().stream()
                .filter(other -> !isPaused(other, nowMs))
                .flatMap(other -> members.of(other).stream())
                .flatMap(Reader::of)
                .anyMatch(own::contains);
        CompletableFuture<Boolean> result = CompletableFuture.completedFuture(delaysOthers);
        if (delaysOthers) {
            List<String> topics = own.stream().map(Reader::topic).distinct().toList();
            Node node = shard.node();
            for (var each : node.router().shards()) {
                result = result.thenCombine(
                        node.callAsync(each, node.internalCaller(), new HasEveryOffset(group, topics)),
                        Boolean::logicalAnd);
            }
        }
        return result;
    }
}
