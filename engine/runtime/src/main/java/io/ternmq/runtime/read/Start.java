package io.ternmq.runtime.read;

import io.ternmq.Partition;
import io.ternmq.StartAt;
import io.ternmq.engine.Engine;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The start position for a partition without a committed offset.
 *
 * @param end which end of the partition to start at; used if no time is given
 * @param time if present, start at the first message stored at or after this time
 */
public record Start(StartAt end, Optional<Instant> time) {

    public static Start at(StartAt end) {
        return new Start(end, Optional.empty());
    }

    public static Start at(Instant time) {
        return new Start(StartAt.EARLIEST, Optional.of(time));
    }

    CompletableFuture<Long> in(Partition partition, Engine engine) {
        if (time.isPresent()) {
            return engine.offsetAt(partition, time.get());
        }
        return engine.range(partition).thenApply(range -> end == StartAt.EARLIEST ? range.begin() : range.end());
    }
}
