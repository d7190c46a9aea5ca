package io.ternmq.cli.message;

import io.ternmq.Partition;
import io.ternmq.UnavailableException;
import io.ternmq.cli.client.CliConnection;
import io.ternmq.cli.client.MessageDetails;
import io.ternmq.cli.client.OutageReporter;
import io.ternmq.cli.client.QueueAccess;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Tails a topic by polling its queues. It joins no consumer group, so it gets every message. */
final class TopicTail implements QueueAccess.Member {
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private final QueueAccess access;
    private final String topic;
    private final boolean startsAtEnd;
    private final Predicate<MessageDetails> isWanted;
    private final OutageReporter outage;
    private final Map<Partition, Long> offsets = new HashMap<>();
    private final Queue<MessageDetails> unread = new ArrayDeque<>();

    TopicTail(
            QueueAccess access,
            String topic,
            boolean startsAtEnd,
            Predicate<MessageDetails> isWanted,
            OutageReporter outage) {
        this.access = access;
        this.topic = topic;
        this.startsAtEnd = startsAtEnd;
        this.isWanted = isWanted;
        this.outage = outage;
    }

    @Override
    public void join() {
        if (startsAtEnd) {
            access.find(topic)
                    .forEach(queue -> offsets.put(queue, access.range(queue).end()));
        }
    }

    /** May return null before the timeout. */
    @Override
    public @Nullable MessageDetails next(Duration timeout) {
        if (unread.isEmpty() && !poll()) {
            LockSupport.parkNanos(Math.min(POLL_NS, timeout.toNanos()));
        }
        return unread.poll();
    }

    /** Returns whether any queue has advanced. A queue that is added later is read from its beginning. */
    private boolean poll() {
        boolean hasAdvanced = false;
        try {
            for (Partition queue : access.find(topic)) {
                long offset = offsets.computeIfAbsent(
                        queue, added -> access.range(added).begin());
                var found = access.read(queue, offset, CliConnection.TOOLS_COUNT_MAX);
                found.messages().stream().filter(isWanted).forEach(unread::add);
                offsets.put(queue, found.nextOffset());
                hasAdvanced |= found.nextOffset() > offset;
            }
            outage.onSuccess();
        } catch (UnavailableException unavailable) {
            outage.onFailure(String.valueOf(unavailable.getMessage()));
        }
        return hasAdvanced;
    }

    @Override
    public void acknowledge() {}

    @Override
    public void wakeUp() {}

    @Override
    public void close() {}
}
