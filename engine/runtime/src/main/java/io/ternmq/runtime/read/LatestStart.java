package io.ternmq.runtime.read;

import io.ternmq.Partition;
import io.ternmq.StartAt;
import io.ternmq.engine.Engine;
import io.ternmq.engine.Futures;
import io.ternmq.engine.MemberOptions;
import io.ternmq.engine.OffsetRange;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Initialises a new group that starts at the latest offset by committing the end of each existing partition.
 * Partitions created later have no committed offset and are consumed from the beginning.
 */
public final class LatestStart {

    private final Engine engine;
    private final String group;
    private final Duration peerStartGrace;

    private LatestStart(Engine engine, String group, Duration peerStartGrace) {
        this.engine = engine;
        this.group = group;
        this.peerStartGrace = peerStartGrace;
    }

    /**
     * Skips existing messages if a leasing member starts at the latest offset. Engines call this after the group
     * exists on the server and before its first receive.
     *
     * @param peerStartGrace how long another member's first commit on a newly created topic may take to appear; zero if
     *     it is visible immediately
     * @return completes when the member may receive
     */
    public static CompletableFuture<Void> skipExisting(Engine engine, MemberOptions options, Duration peerStartGrace) {
        if (options.mode() != MemberOptions.Mode.LEASED || options.start() == StartAt.EARLIEST) {
            return CompletableFuture.allOf();
        }
        LatestStart start = new LatestStart(engine, options.group(), peerStartGrace);
        return Futures.all(options.topics().keySet().stream().map(start::skipExisting));
    }

    private CompletableFuture<Void> skipExisting(String topic) {
        // Fetch the end offsets before checking whether another member has started. In the reverse order, messages
        // stored after that member's start could be skipped.
        return engine.readable(topic)
                .thenCompose(partitions -> EachPartition.query(
                        partitions, partition -> engine.range(partition).thenApply(OffsetRange::end)))
                .thenCompose(ends -> hasCommitted(ends.keySet())
                        .thenCompose(committed -> committed
                                ? CompletableFuture.completedFuture(true)
                                : engine.startedBeforeTopic(group, topic, List.copyOf(ends.keySet())))
                        .thenCompose(started -> started ? CompletableFuture.allOf() : skipExisting(ends)));
    }

    private CompletableFuture<Void> skipExisting(Map<Partition, Long> ends) {
        boolean isEmpty = ends.values().stream().allMatch(end -> end == 0);
        if (isEmpty || peerStartGrace.isZero()) {
            return engine.commit(group, ends).exceptionallyCompose(Positions::notStarted);
        }
        CompletableFuture<Set<Partition>> later = new CompletableFuture<>();
        engine.schedule(peerStartGrace, () -> later.complete(ends.keySet()));
        return later.thenCompose(this::hasCommitted)
                .thenCompose(started -> started
                        ? CompletableFuture.allOf()
                        : engine.commit(group, ends).exceptionallyCompose(Positions::notStarted));
    }

    private CompletableFuture<Boolean> hasCommitted(Set<Partition> partitions) {
        return EachPartition.query(partitions, partition -> engine.committed(group, partition))
                .thenApply(committed -> committed.values().stream().anyMatch(OptionalLong::isPresent));
    }
}
