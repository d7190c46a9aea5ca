package io.ternmq.cli.copy;

import io.ternmq.InvalidRequestException;
import io.ternmq.Partition;
import io.ternmq.admin.NameEscaping;
import io.ternmq.admin.PartitionView;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.admin.TopicView;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.message.PropertyNames;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Appends one topic's messages, including its delayed ones, to a topic that producers may be writing. Messages that
 * the target already has, by id and content, are left out, so {@link #run} can be repeated. Not thread-safe.
 */
public final class TopicAppend {
    /** The heap to have per message of the target. Its two hashes take up to three quarters of this. */
    private static final int HEAP_BYTES_PER_MESSAGE = 32;

    private final List<Source> sources;
    private final CopyEndpoint to;
    private final String topic;
    private final String target;
    private final Keep keep;
    private final Consumer<String> notices;
    private final AppendSender sender;
    private boolean isCreated;
    private BiPredicate<String, Long> isCancelled = (id, dueMs) -> false;
    /** The fingerprints of the messages that the target had before. */
    private HashMultiset present = new HashMultiset(LongStream.empty());
    /** The checksums of the target's messages afterwards. */
    private HashMultiset appended = present;

    /** By job key, the target's newest job, apart from copies. */
    private final Map<String, Job> newestJobs = new HashMap<>();

    private long cancelledCount;
    private long replacedCount;
    private long count;
    private long missingCount;

    private record Job(long storedMs, boolean isPending) {}

    /** One source, or one shard of it. */
    public record Source(CopySource catalog, CopyEndpoint endpoint) {}

    /**
     * Both topic names are escaped.
     *
     * @param sources one source, or its shards by number
     */
    public TopicAppend(
            List<Source> sources, CopyEndpoint to, String topic, String target, Keep keep, Consumer<String> notices) {
        this.keep = keep;
        this.sources = sources;
        this.to = to;
        this.topic = topic;
        this.target = target;
        this.notices = notices;
        this.sender = new AppendSender(sources, to, topic, target);
    }

    /** Leaves out the delayed messages, by id and due time, that were cancelled after the time that the source shows. */
    public TopicAppend withoutCancelled(BiPredicate<String, Long> cancelled) {
        isCancelled = cancelled;
        return this;
    }

    /** Returns how many delayed messages were appended. */
    public long delayedCount() {
        return sender.delayedCount();
    }

    /** Appends what the target lacks, and returns how many of the source's messages it then has. */
    public CopyCount run() {
        List<Source> having = sources.stream()
                .filter(source -> source.catalog.topics().containsKey(topic))
                .toList();
        if (having.isEmpty() || GroupTopics.contains(topic)) {
            throw new InvalidRequestException(
                    "--topic: '" + NameEscaping.unescape(topic) + "' (expected: a topic of the source)");
        }
        TopicAdmin.Change settings =
                Objects.requireNonNull(having.get(0).catalog.topics().get(topic));
        var definitions = new DefinitionCopy(to, notices);
        Optional<TopicView> existing =
                to.topics().stream().filter(view -> view.name().equals(target)).findFirst();
        TopicAdmin.Change effective = existing.filter(view -> !isCreated)
                .map(view -> new TopicAdmin.Change(null, null, null, null, null, view.attributes()))
                .orElse(settings);
        NumberedPartitions all = sender.findPartitions(having);
        isCreated |= existing.isEmpty();
        PartitionLayout layout =
                new TargetTopics(to, keep, notices).layOut(target, effective, all, existing.isPresent());
        List<Partition> targets = layout.targets();
        present = readTarget(!isCreated && DefinitionCopy.isCompacted(effective), MessageContent::fingerprint);
        appended = new HashMultiset(LongStream.empty());
        compare(having, layout);
        sender.flush();
        appended = readTarget(false, MessageContent::checksum);
        compare(having, null);
        var positions = new AppendedPositions(to, notices);
        having.forEach(source -> positions.add(source, topic, partition -> sender.qualified(source, partition)));
        positions.commit(targets);
        sender.reportStrays(notices);
        if (having.stream().anyMatch(source -> source.catalog.heldBackTopics().contains(topic))) {
            notices.accept(
                    "an open Kafka transaction hides messages of the source; repeat the command once it has ended");
        }
        if (cancelledCount > 0) {
            notices.accept(cancelledCount + " delayed messages were cancelled after the restore point, and stay"
                    + " cancelled; to get them, recover the topic under another name with --as");
        }
        if (replacedCount > 0) {
            notices.accept(replacedCount + " jobs were left out, because their keys have been scheduled again since");
        }
        if (isCreated) {
            definitions.set(target, settings);
        } else {
            definitions.reportDifferences(target, settings, effective);
            if (targets.size() < all.size()) {
                notices.accept("topic '" + NameEscaping.unescape(target) + "' has " + targets.size()
                        + " partitions, but had " + all.size() + " in the source; change it with 'tern topic set'");
            }
        }
        if (missingCount > 0) {
            notices.accept(missingCount + " messages differ or are missing in the target, whose deduplication or"
                    + " retention may have dropped them; recover the topic under another name with --as");
        }
        return new CopyCount("messages", target, count, count - missingCount);
    }

    private HashMultiset readTarget(boolean isCompacted, ToLongFunction<MessageContent> hash) {
        sender.awaitSends();
        long countMax = Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_MESSAGE;
        long[] read = {0};
        LongStream.Builder hashes = LongStream.builder();
        Consumer<StoredMessage> add = message -> {
            if (isCompacted && CopyMark.of(message) == null) {
                throw new InvalidRequestException("topic '" + NameEscaping.unescape(target)
                        + "' in the target is compacted and has messages," + " which the older ones would replace; "
                        + "choose another name with --as");
            }
            if (++read[0] > countMax) {
                throw new InvalidRequestException(
                        "topic '" + NameEscaping.unescape(target) + "' in the target has more than " + countMax
                                + " messages to compare; raise TERN_HEAP, and run the command again");
            }
            hashes.add(hash.applyAsLong(MessageContent.of(message)));
        };
        // Timers come first, so that one that fires meanwhile is found in its partition.
        if (to.admin(admin -> admin.timers().counts()).getOrDefault(target, 0L) > 0) {
            to.forEachTimerOf(target, timer -> {
                StoredMessage pending = CopiedMessages.stored(timer);
                add.accept(pending);
                noteJob(pending, true);
            });
        }
        for (Partition partition : to.partitions(target, PartitionView::readable)) {
            long _ = to.readFrom(partition, 0, add.andThen(message -> noteJob(message, false)));
        }
        return new HashMultiset(hashes.build());
    }

    private void noteJob(StoredMessage message, boolean isPending) {
        String key = message.reserved().get(PropertyNames.JOB_KEY);
        if (key != null && CopyMark.of(message) == null) {
            newestJobs.merge(
                    key,
                    new Job(message.storedAt().toEpochMilli(), isPending),
                    (one, other) -> other.storedMs > one.storedMs ? other : one);
        }
    }

    /**
     * Returns whether the target has got a job with this one's key while this one would have been pending. A restored
     * source delivers its overdue jobs as it opens, and their time of storage is then no longer that of the send.
     */
    private boolean isReplaced(StoredMessage message, boolean isPending) {
        Job newer = newestJobs.get(message.reserved().get(PropertyNames.JOB_KEY));
        if (newer == null) {
            return false;
        }
        return isPending
                ? newer.isPending || newer.storedMs > message.storedAt().toEpochMilli()
                : newer.isPending
                        && newer.storedMs
                                < MessageProperties.number(message.reserved().get(PropertyNames.TIMER_OUT_MS), 0);
    }

    /** Counts a message of the source. Each message of the target stands for at most one. */
    private boolean isMissing(StoredMessage message, MessageContent content, boolean isPending) {
        boolean isMissing = !present.take(content.fingerprint()) && !appended.take(content.checksum());
        if (isMissing && isReplaced(message, isPending)) {
            replacedCount++;
            return false;
        }
        count++;
        if (isMissing) {
            missingCount++;
        }
        return isMissing;
    }

    /** @param layout where to send the missing messages; null to only count them */
    private void compare(List<Source> having, @Nullable PartitionLayout layout) {
        present.putAllBack();
        count = 0;
        missingCount = 0;
        cancelledCount = 0;
        replacedCount = 0;
        // Stored messages come first, so that no overdue timer gets ahead of the groups' positions. Those that the
        // source delivers meanwhile are found afterwards.
        Map<Partition, Long> next = new HashMap<>();
        Set<Long> delayed = new HashSet<>();
        having.forEach(source -> compareStored(source, next, delayed, layout));
        having.forEach(source -> compareDelayed(source, delayed, layout));
        having.forEach(source -> compareStored(source, next, delayed, layout));
    }

    private void compareDelayed(Source source, Set<Long> delayed, @Nullable PartitionLayout layout) {
        source.catalog.forEachDelayedOf(topic, timer -> {
            var content = MessageContent.of(timer.message());
            if (delayed.add(content.fingerprint())
                    && isWanted(timer.message())
                    && isMissing(timer.message(), content, true)
                    && layout != null) {
                sender.sendDelayed(source, timer, content, layout);
            }
        });
    }

    /** @param next where to continue in each partition; updated */
    private void compareStored(
            Source source, Map<Partition, Long> next, Set<Long> delayed, @Nullable PartitionLayout layout) {
        for (Partition partition : source.catalog.partitions(topic)) {
            Partition name = sender.qualified(source, partition);
            long from = next.getOrDefault(name, 0L);
            long end = source.endpoint.readFrom(partition, from, stored -> {
                var content = MessageContent.of(stored);
                if (delayed.remove(content.fingerprint())
                        || !isWanted(stored)
                        || !isMissing(stored, content, false)
                        || layout == null) {
                    return;
                }
                sender.add(source, partition, stored, content, layout);
            });
            next.put(name, end);
            sender.flush();
        }
    }

    /** Also applies to the messages of partitions, since a restored source delivers its overdue timers. */
    private boolean isWanted(StoredMessage message) {
        String dueMs = message.reserved().get(PropertyNames.TIMER_OUT_MS);
        boolean isWanted = dueMs == null || !isCancelled.test(message.id(), MessageProperties.number(dueMs, 0));
        cancelledCount += isWanted ? 0 : 1;
        return isWanted;
    }
}
