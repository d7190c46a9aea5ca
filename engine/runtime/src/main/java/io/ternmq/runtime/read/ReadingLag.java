package io.ternmq.runtime.read;

import io.ternmq.Filter;
import io.ternmq.Lag;
import io.ternmq.Partition;
import io.ternmq.engine.Engine;
import io.ternmq.engine.ReadRequest;
import io.ternmq.engine.ReadResponse;
import io.ternmq.engine.StoredMessage;
import io.ternmq.runtime.message.Awaiting;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** Computes the lag of a reader that tracks its own offsets. Thread-safe. */
public final class ReadingLag {

    private final Engine engine;
    private final Filter filter;

    public ReadingLag(Engine engine, Filter filter) {
        this.engine = engine;
        this.filter = filter;
    }

    /**
     * Returns the number of messages from the given offsets onward (ignoring the filter) and the age of the oldest one
     * that matches the filter. Blocks.
     */
    public Lag of(Map<Partition, Long> positions) {
        long lag = 0;
        Instant oldest = engine.clock().instant();
        for (Map.Entry<Partition, Long> each : positions.entrySet()) {
            long end = Awaiting.get(engine.range(each.getKey())).end();
            if (end > each.getValue()) {
                ReadResponse any = first(each.getKey(), each.getValue(), Filter.all());
                // The offsets before the next message are holes, such as transaction markers.
                long next = any.messages().isEmpty()
                        ? any.nextOffset()
                        : any.messages().get(0).offset();
                lag += Math.max(0, end - next);
                ReadResponse matching = filter.equals(Filter.all()) ? any : first(each.getKey(), next, filter);
                oldest = earlier(oldest, matching.messages());
            }
        }
        return lag == 0
                ? Lag.NONE
                : new Lag(lag, Duration.between(oldest, engine.clock().instant()));
    }

    private ReadResponse first(Partition partition, long offset, Filter matching) {
        return Awaiting.get(
                engine.read(new ReadRequest(ReadRequest.TOOLS_GROUP, partition, offset, matching, 1, Duration.ZERO)));
    }

    private static Instant earlier(Instant oldest, List<StoredMessage> first) {
        return first.isEmpty() || oldest.isBefore(first.get(0).storedAt())
                ? oldest
                : first.get(0).storedAt();
    }
}
