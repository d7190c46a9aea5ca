package io.ternmq.runtime.read;

import io.ternmq.Partition;
import io.ternmq.StartAt;
import io.ternmq.engine.Engine;
import io.ternmq.engine.MemberTerms;
import io.ternmq.engine.OffsetRange;
import java.time.Duration;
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
    private final Duration othersBegin;

    private LatestStart(Engine engine, String group, Duration othersBegin) {
        this.engine = engine;
        this.group = group;
        this.othersBegin = othersBegin;
    }

    /**
     * Skips existing messages if a leasing member starts at the latest offset. Engines call this after the group
     * exists on the server and before its first receive.
     *
     * @param othersBegin how long another member's first commit on a newly created topic may take to appear; zero if
     *     it is visible immediately
     * @return completes when the member may receive
     */
    public static CompletableFuture<Void> passOver(Engine engine, MemberTerms terms, Duration othersBegin) {
        if (terms.mode() != MemberTerms.Mode.LEASED || terms.start() == StartAt.EARLIEST) {
            return CompletableFuture.allOf();
        }
        LatestStart start = new LatestStart(engine, terms.group(), othersBegin);
        return CompletableFuture.allOf(
                terms.topics().keySet().stream().map(start::passOver).toArray(CompletableFuture<?>[]::new));
    }

    private CompletableFuture<Void> passOver(String topic) {
        // Fetch the end offsets first, so that they cannot skip messages stored after another member has started.
        return engine.readable(topic)
                .thenCompose(partitions -> EachPartition.ask(
                        partitions, partition -> engine.range(partition).thenApply(OffsetRange::end)))
                .thenCompose(ends -> isBegun(ends.keySet())
                        .thenCompose(begun -> begun ? CompletableFuture.allOf() : passOver(ends)));
    }

    private CompletableFuture<Void> passOver(Map<Partition, Long> ends) {
        boolean isNothingOld = ends.values().stream().allMatch(end -> end == 0);
        if (isNothingOld || othersBegin.isZero()) {
            return engine.commit(group, ends);
        }
        CompletableFuture<Set<Partition>> later = new CompletableFuture<>();
        engine.schedule(othersBegin, () -> later.complete(ends.keySet()));
        return later.thenCompose(this::isBegun)
                .thenCompose(begun -> begun ? CompletableFuture.allOf() : engine.commit(group, ends));
    }

    private CompletableFuture<Boolean> isBegun(Set<Partition> partitions) {
        return EachPartition.ask(partitions, partition -> engine.committed(group, partition))
                .thenApply(committed -> committed.values().stream().anyMatch(OptionalLong::isPresent));
    }
}
