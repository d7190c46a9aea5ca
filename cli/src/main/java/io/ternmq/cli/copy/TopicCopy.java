package io.ternmq.cli.copy;

import io.ternmq.InvalidRequestException;
import io.ternmq.Message;
import io.ternmq.Partition;
import io.ternmq.admin.NameEscaping;
import io.ternmq.engine.OffsetRange;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.engine.ReadResponse;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.message.PropertyNames;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import org.agrona.collections.LongArrayList;
import org.jspecify.annotations.Nullable;

/** Copies the messages of one topic. After a failure, any method can be called again. */
final class TopicCopy {
    private static final int BATCH_COUNT = 2_000;
    private static final int BATCH_BYTES = 1 << 20;
    /** The size allowance for a message's fixed fields and copy marker, in addition to its body and headers. */
    private static final int MESSAGE_BYTES = 512;

    private final String topic;
    private final Sides sides;
    private final boolean isCompacted;
    private final Runnable beforeWrite;
    private final Map<String, Cursor> cursors = new LinkedHashMap<>();
    private final Map<Partition, TargetPartition> targets = new LinkedHashMap<>();
    /**
     * Maps the position of each retry message to its group. Needed because a database stores retries in the original
     * topic.
     */
    private final Map<WaitingCopies.Place, String> retries = new LinkedHashMap<>();

    private final Set<WaitingCopies.Copy> delivered = new HashSet<>();
    private PartitionLayout layout;
    private boolean isReadBack;

    record Sides(CopySource source, CopyEndpoint from, CopyEndpoint to, WaitingCopies waiting) {}

    /** The progress in a source partition. Each run starts at the beginning, to count what earlier runs copied. */
    private static final class Cursor {
        final Partition partition;
        final long begin;
        /** The offsets that were counted, in ascending order; only of a compacted topic. */
        final LongArrayList offsets = new LongArrayList();

        long next;
        long end;
        long count;
        long checksums;
        long unreadable;
        long strayCount;
        long lastStrayOffset = -1;

        Cursor(Partition partition, OffsetRange range) {
            this.partition = partition;
            this.begin = range.begin();
            this.next = range.begin();
            this.end = range.end();
        }
    }

    TopicCopy(String topic, Sides sides, PartitionLayout layout, boolean isCompacted, Runnable beforeWrite) {
        this.topic = topic;
        this.sides = sides;
        this.layout = layout;
        this.isCompacted = isCompacted;
        this.beforeWrite = beforeWrite;
        layout.targets().forEach(partition -> targets.put(partition, new TargetPartition(sides.to(), partition)));
        update(layout.sources());
    }

    PartitionLayout layout() {
        return layout;
    }

    /** Updates the list of source partitions. Only a dead-letter topic may gain partitions. */
    void update(List<Partition> sources) {
        if (layout.kind() != PartitionLayout.Kind.SINGLE && !sources.equals(layout.sources())) {
            throw new InvalidRequestException(
                    "topic '" + name() + "' in the source: now " + sources.size() + " partitions, but "
                            + layout.sources().size() + " when the copy started; copy it again to a new target");
        }
        for (Partition source : sources) {
            cursors.computeIfAbsent(
                    source.toString(), name -> new Cursor(source, sides.from().range(source)));
        }
        layout = new PartitionLayout(sources, layout.targets(), layout.kind(), layout.sameNumber());
    }

    private String name() {
        return NameEscaping.unescape(topic);
    }

    /** Reads the target's new messages. Throws if one of them was not copied from the source. */
    void readBack() {
        sides.to().awaitSends();
        targets.values().forEach(target -> target.readBack(this::check));
        isReadBack = true;
    }

    private OptionalLong check(Partition partition, StoredMessage message, @Nullable CopyMark mark) {
        Cursor cursor = mark == null ? null : cursors.get(mark.source());
        if (cursor != null) {
            if (!layout.connects(cursor.partition, partition)) {
                throw notOurs("message " + message.id() + " was copied with another value of --keep");
            }
            return OptionalLong.of(cursor.begin);
        }
        if (mark != null && mark.isWaiting()) {
            WaitingCopies.Copy copy = sides.waiting().inTarget(mark, message);
            copy.deliveredInTarget = new WaitingCopies.Place(partition, message.offset());
            delivered.add(copy);
        } else if (!GroupTopics.isRetries(topic)) {
            throw notOurs("message " + message.id() + " was not copied from this source");
        }
        return OptionalLong.empty();
    }

    private InvalidRequestException notOurs(String reason) {
        return new InvalidRequestException(
                "topic '" + name() + "' in the target: " + reason
                        + " (expected: a topic that is new, empty, or written only by an earlier run of this copy; --append adds to a topic in use)");
    }

    /**
     * Copies up to the source's current end.
     *
     * @param progress called after each batch
     * @return whether the source had new messages; delayed messages that were already copied do not count
     */
    boolean catchUp(Runnable progress) {
        if (!isReadBack) {
            readBack();
        }
        boolean hadNew = false;
        for (Cursor cursor : cursors.values()) {
            cursor.end = sides.from().range(cursor.partition).end();
            if (targets.values().stream().anyMatch(target -> target.part(cursor.partition).lastOffset >= cursor.end)) {
                throw notOurs("it has messages beyond the end of " + cursor.partition);
            }
            while (cursor.next < cursor.end) {
                hadNew |= copyBatch(cursor);
                progress.run();
            }
        }
        return hadNew;
    }

    private boolean copyBatch(Cursor cursor) {
        List<StoredMessage> messages = new ArrayList<>();
        long next = cursor.next;
        for (long bytes = 0; next < cursor.end && messages.size() < BATCH_COUNT && bytes < BATCH_BYTES; ) {
            ReadResponse response = sides.from().read(cursor.partition, next);
            messages.addAll(response.messages());
            bytes += response.messages().stream()
                    .mapToLong(message -> message.body().length)
                    .sum();
            next = response.nextOffset();
        }
        // Count deleted and corrupt source messages too, so that the comparison with the target shows the loss.
        long unreadable = isCompacted ? 0 : next - cursor.next - messages.size();
        if (unreadable > 0) {
            unreadable -= sides.source().removedCount(cursor.partition, cursor.next, next);
        }
        var offsets = new LongArrayList();
        long strayCount = 0;
        long checksums = 0;
        boolean hasNew = false;
        Set<Long> resolved = GroupTopics.isDeadLetters(topic)
                ? sides.source().resolved(cursor.partition, cursor.next, next)
                : Set.of();
        Map<Partition, List<OutgoingMessage>> batches = new LinkedHashMap<>();
        for (StoredMessage message : messages) {
            if (resolved.contains(message.offset()) || sides.waiting().claim(cursor.partition, message)) {
                continue;
            }
            hasNew = true;
            if (!isRetry(cursor.partition, message)) {
                var content = MessageContent.of(message);
                Message routing = content.routing(topic);
                Partition target = layout.targetOf(cursor.partition, routing);
                offsets.addLong(message.offset());
                checksums += content.checksum(message.offset(), target);
                if (layout.isStray(routing, target)) {
                    strayCount++;
                    cursor.lastStrayOffset = message.offset();
                }
                if (isMissing(cursor.partition, message.offset(), content, target)) {
                    batches.computeIfAbsent(target, partition -> new ArrayList<>())
                            .add(copyOf(cursor.partition, message, content));
                }
            }
        }
        batches.forEach(this::store);
        cursor.next = next;
        if (isCompacted) {
            cursor.offsets.addAll(offsets);
        }
        cursor.count += unreadable + offsets.size();
        cursor.strayCount += strayCount;
        cursor.unreadable += unreadable;
        cursor.checksums += checksums;
        return hasNew;
    }

    private boolean isRetry(Partition source, StoredMessage message) {
        String group = sides.from().isDatabase() && !GroupTopics.contains(topic)
                ? message.reserved().get(PropertyNames.RETRY_GROUP)
                : null;
        if (group != null) {
            retries.put(new WaitingCopies.Place(source, message.offset()), group);
        }
        return group != null;
    }

    Map<WaitingCopies.Place, String> retries() {
        return retries;
    }

    private boolean isMissing(Partition source, long offset, MessageContent content, Partition target) {
        TargetPartition.Part part = target(target).part(source);
        if (offset == part.lastOffset && content.fingerprint() != part.lastFingerprint) {
            throw notOurs("its copy of offset " + offset + " of " + source + " is another message");
        }
        return offset > part.lastOffset;
    }

    private OutgoingMessage copyOf(Partition source, StoredMessage stored, MessageContent content) {
        if (sides.source().isPacked(source, stored)) {
            throw CopiedMessages.codecMissing(stored.id(), topic);
        }
        String origin = stored.partition().topic();
        Map<String, String> added = content.mark(source.toString(), stored.offset());
        if (GroupTopics.isDeadLetters(topic) && !origin.equals(topic)) {
            added.put(PropertyNames.RETRY_TOPIC, origin);
        }
        return content.copy(sides.to(), topic, null, added);
    }

    private TargetPartition target(Partition partition) {
        return Objects.requireNonNull(targets.get(partition));
    }

    /** Call before each send to the topic. */
    void prepareSend() {
        beforeWrite.run();
        var _ = sides.to().await(sides.to().engine().writable(topic)); // loads the route
    }

    /** Sends one atomic batch at a time, so that a failure leaves no gap. */
    private void store(Partition partition, List<OutgoingMessage> messages) {
        isReadBack = false;
        for (int from = 0, to = 0; from < messages.size(); from = to) {
            long bytes = bytes(messages.get(to++));
            while (to < messages.size() && (bytes += bytes(messages.get(to))) <= BATCH_BYTES) {
                to++;
            }
            List<OutgoingMessage> batch = messages.subList(from, to);
            prepareSend();
            var _ = sides.to().await(sides.to().send(partition, batch));
        }
        target(partition).readBack(this::check);
        isReadBack = true;
    }

    /** An upper bound: a character takes up to three bytes. */
    static long bytes(OutgoingMessage outgoing) {
        List<Object> headers = List.of(outgoing.id(), outgoing.message().orderingGroup(), outgoing.reserved());
        return MESSAGE_BYTES + outgoing.body().length + 3L * headers.toString().length();
    }

    /**
     * Translates a group's offsets. The target offsets never skip an unconsumed message.
     *
     * @param committed the offsets by source partition; a missing partition has not been consumed at all
     */
    Map<Partition, Long> translate(Map<Partition, Long> committed) {
        Map<Partition, Long> offsets = new LinkedHashMap<>();
        targets.forEach((partition, target) -> offsets.put(
                partition,
                layout.sources().stream()
                        .mapToLong(source -> target.offsetOf(source, committed.getOrDefault(source, 0L)))
                        .min()
                        .orElse(target.end())));
        for (WaitingCopies.Copy copy : delivered) {
            WaitingCopies.Place inSource = copy.deliveredInSource;
            WaitingCopies.Place inTarget = Objects.requireNonNull(copy.deliveredInTarget);
            if (inSource == null
                    ? copy.isListed
                    : inSource.offset() >= committed.getOrDefault(inSource.partition(), 0L)) {
                offsets.merge(inTarget.partition(), inTarget.offset(), Math::min);
            }
        }
        return offsets;
    }

    /** Returns the number of source messages that this run has processed. */
    long done() {
        return cursors.values().stream()
                .mapToLong(cursor -> cursor.next - cursor.begin)
                .sum();
    }

    long total() {
        return cursors.values().stream()
                .mapToLong(cursor -> Math.max(cursor.next, cursor.end) - cursor.begin)
                .sum();
    }

    /** Returns the number of source messages that were corrupt, or deleted before this run reached them. */
    long unreadable() {
        return cursors.values().stream().mapToLong(cursor -> cursor.unreadable).sum();
    }

    /** Returns the number of ordered messages whose successors go to another partition. */
    long strayCount() {
        return cursors.values().stream().mapToLong(cursor -> cursor.strayCount).sum();
    }

    /**
     * Returns whether a group has yet to consume a message that {@link #strayCount} counts.
     *
     * @param groups each group's offsets by source partition; a topic without any counts as unconsumed
     */
    boolean hasUnconsumedStrays(Collection<Map<Partition, Long>> groups) {
        List<Map<Partition, Long>> consuming = groups.stream()
                .filter(offsets -> layout.sources().stream().anyMatch(offsets::containsKey))
                .toList();
        return cursors.values().stream()
                .anyMatch(cursor -> cursor.lastStrayOffset
                        >= consuming.stream()
                                .mapToLong(offsets -> offsets.getOrDefault(cursor.partition, 0L))
                                .min()
                                .orElse(0));
    }

    /** Compares only the messages that the source's compaction has left. */
    private boolean hasAllSurvivors() {
        long inTarget = targets.values().stream()
                .mapToLong(target -> target.checksums(this::isCounted))
                .sum();
        return inTarget
                == cursors.values().stream()
                        .mapToLong(cursor -> cursor.checksums)
                        .sum();
    }

    private boolean isCounted(CopyMark mark) {
        Cursor cursor = cursors.get(mark.source());
        return cursor != null && Collections.binarySearch(cursor.offsets, mark.position()) >= 0;
    }

    CopyCount compare() {
        long inSource = 0;
        long inTarget =
                -targets.values().stream().mapToLong(TargetPartition::expired).sum();
        long checksums = 0;
        for (Cursor cursor : cursors.values()) {
            inSource += cursor.count;
            checksums += cursor.checksums;
            for (TargetPartition target : targets.values()) {
                inTarget += target.part(cursor.partition).count;
                checksums -= target.part(cursor.partition).checksums;
            }
        }
        // the target may have more messages if compaction has since removed some from the source
        boolean isSame =
                (inSource == inTarget && checksums == 0) || (isCompacted && inTarget > inSource && hasAllSurvivors());
        return GroupTopics.isDeadLetters(topic)
                ? new CopyCount(
                        "dead letters", topic.substring(GroupTopics.DEAD_LETTERS.length()), inSource, inTarget, isSame)
                : new CopyCount("messages", topic, inSource, inTarget, isSame);
    }
}
