package io.ternmq.cli.copy;

import io.ternmq.SendReceipt;
import io.ternmq.admin.AdminException;
import io.ternmq.engine.Engine;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.send.JobRequest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Copies delayed messages and pending retries. They change while the source is in use, so they are copied only at the
 * cut-over. The copy runs in rounds. In each round, {@link #beginRound} lists the target's messages, and the {@code
 * offer} methods send the messages that the target lacks.
 */
final class DelayedCopy {
    private static final int IN_FLIGHT_MAX = 256;
    private static final int IN_FLIGHT_BYTES_MAX = 4 << 20;

    private final TopicCopy.Sides sides;
    private final Function<String, @Nullable TopicCopy> topics;
    private final List<CompletableFuture<SendReceipt>> inFlight = new ArrayList<>();
    private long inFlightBytes;

    /** Two timers that were stored for the same copied message, identified by their offset message ids. */
    private record Duplicate(String handle, String offsetId, String firstOffsetId) {}

    /** @param topics looks up a {@link TopicCopy} by topic name; returns null if the topic is not being copied */
    DelayedCopy(TopicCopy.Sides sides, Function<String, @Nullable TopicCopy> topics) {
        this.sides = sides;
        this.topics = topics;
    }

    /**
     * Lists the target's delayed messages, and cancels duplicates from repeated sends. The caller must then read the
     * target's partitions, to find the messages that became due meanwhile.
     */
    void beginRound() {
        sides.to().awaitSends();
        inFlight.clear();
        inFlightBytes = 0;
        Set<Duplicate> duplicates = list();
        if (!duplicates.isEmpty()) {
            // list again to confirm: a timer that moves during a listing appears twice without being a duplicate
            duplicates.retainAll(list());
            duplicates.forEach(duplicate -> cancel(duplicate.handle()));
            // Refresh the listing. On a server, a timer and its duplicate share one handle, so the cancellation removed
            // both. This round must then resend the message.
            var _ = list();
        }
    }

    /** Returns the duplicates: for each copied message, every timer after the first. */
    private Set<Duplicate> list() {
        Set<Duplicate> duplicates = new HashSet<>();
        Map<WaitingCopies.Copy, String> firstIds = new HashMap<>();
        sides.waiting().all().forEach(copy -> {
            copy.isListed = false;
            copy.isSent = false;
            copy.handle = null;
        });
        sides.to().forEachTimer(timer -> {
            StoredMessage message = CopiedMessages.stored(timer);
            CopyMark mark = CopyMark.of(message);
            if (mark != null
                    && mark.isWaiting()
                    && topics.apply(message.partition().topic()) != null) {
                WaitingCopies.Copy copy = sides.waiting().inTarget(mark, message);
                String offsetId = timer.message().offsetId();
                String firstId = firstIds.computeIfAbsent(copy, first -> offsetId);
                if (copy.handle == null) {
                    copy.handle = timer.handle();
                } else if (!copy.handle.equals(timer.handle())
                        // One handle cancels both timers, so cancel only if the source can supply the message again.
                        || (!firstId.equals(offsetId) && copy.deliveredInSource == null)) {
                    duplicates.add(new Duplicate(timer.handle(), offsetId, firstId));
                }
            }
        });
        return duplicates;
    }

    /**
     * Sends a delayed message unless the target has it.
     *
     * @param mayWait whether to skip a message that the source is about to deliver to a partition
     * @return whether the target lacked it
     */
    boolean offerDelayed(CopySource.Delayed delayed, boolean mayWait) {
        TopicCopy topic = topics.apply(delayed.topic());
        if (topic == null) {
            return false;
        }
        WaitingCopies.Copy copy =
                sides.waiting().inSource(CopyMark.DELAYED + delayed.topic(), delayed.dueMs(), delayed.message());
        if (!copy.isInTarget() && !mayWait) {
            send(copy, delayed, topic, topic.layout(), Map.of());
        }
        return !copy.isInTarget();
    }

    /**
     * Sends a group's retry unless the target has it. A server keeps retries in the group's retry topic, and a database
     * in the original topic.
     *
     * @return whether the target lacked it
     */
    boolean offerRetry(String group, long dueMs, StoredMessage message) {
        String origin = message.partition().topic();
        boolean isDatabase = sides.to().isDatabase();
        String destination = isDatabase ? origin : GroupTopics.RETRIES + group;
        TopicCopy topic = topics.apply(destination);
        TopicCopy original = topics.apply(origin);
        if (topic == null || original == null) {
            return false;
        }
        WaitingCopies.Copy copy = sides.waiting().inSource(CopyMark.RETRY + group, message.attempt(), message);
        if (!copy.isInTarget()) {
            send(
                    copy,
                    new CopySource.Delayed(destination, dueMs, message, null),
                    topic,
                    topic.layout().inShardsOf(original.layout()),
                    isDatabase ? Map.of(PropertyNames.RETRY_GROUP, group) : Map.of(PropertyNames.RETRY_TOPIC, origin));
        }
        return !copy.isInTarget();
    }

    private void send(
            WaitingCopies.Copy copy,
            CopySource.Delayed delayed,
            TopicCopy topic,
            PartitionLayout layout,
            Map<String, String> reserved) {
        if (copy.isSent) {
            return; // the source listed this message twice
        }
        copy.isSent = true;
        StoredMessage stored = delayed.message();
        var content = MessageContent.of(stored);
        Map<String, String> added = content.mark(copy.source, copy.position);
        added.putAll(reserved);
        Engine engine = sides.to().engine();
        OutgoingMessage message =
                content.copy(sides.to(), delayed.topic(), Instant.ofEpochMilli(delayed.dueMs()), added);
        if (reserved.isEmpty()) { // a retry is not pending, so it must not replace the job that is
            message = MessageContent.withJobKey(message, delayed, JobRequest.Action.REPLACE, sides.to());
        }
        topic.prepareSend();
        inFlight.add(sides.to()
                .sending(engine.send(
                        layout.place(delayed.partition(), content.routing(delayed.topic()), stored.id()), message)));
        inFlightBytes += stored.body().length;
        if (inFlight.size() >= IN_FLIGHT_MAX || inFlightBytes >= IN_FLIGHT_BYTES_MAX) {
            flush();
        }
    }

    /** Waits until all sends have ended, even if one fails. */
    void flush() {
        sides.to().await(CompletableFuture.allOf(inFlight.toArray(CompletableFuture<?>[]::new)));
        inFlight.clear();
        inFlightBytes = 0;
    }

    /**
     * Cancels the target's copies of messages that were cancelled, rescheduled or consumed in the source. Call this
     * only after a complete round.
     */
    void cancelObsolete(Consumer<String> notices) {
        long delivered = 0;
        for (WaitingCopies.Copy copy :
                sides.waiting().all().filter(one -> !one.isInSource()).toList()) {
            String handle = copy.handle;
            if (copy.deliveredInTarget != null || (handle != null && !cancel(handle))) {
                delivered++;
            }
            copy.handle = null;
        }
        if (delivered > 0) {
            notices.accept(delivered + " delayed messages or retries came due in the target after an earlier run, and"
                    + " the source no longer has them; consumers may receive them");
        }
    }

    private boolean cancel(String handle) {
        return AdminException.runIfFound(
                () -> sides.to().engine().serverAdmin().timers().cancel(handle));
    }

    List<CopyCount> compare() {
        Map<String, List<WaitingCopies.Copy>> bySource = sides.waiting()
                .all()
                .filter(WaitingCopies.Copy::isInSource)
                .collect(Collectors.groupingBy(copy -> copy.source, TreeMap::new, Collectors.toList()));
        List<CopyCount> counts = new ArrayList<>();
        bySource.forEach((source, copies) -> counts.add(new CopyCount(
                source.startsWith(CopyMark.RETRY) ? "retries" : "delayed",
                source.substring(source.indexOf(':') + 1),
                copies.size(),
                copies.stream()
                        .filter(copy -> copy.isInTarget() && copy.isIntact())
                        .count())));
        return counts;
    }
}
