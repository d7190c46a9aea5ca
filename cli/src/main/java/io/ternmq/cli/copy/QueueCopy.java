package io.ternmq.cli.copy;

import io.ternmq.InvalidRequestException;
import io.ternmq.Partition;
import io.ternmq.UnsupportedException;
import io.ternmq.admin.NameEscaping;
import io.ternmq.admin.OffsetAdmin;
import io.ternmq.admin.ScheduleAdmin;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.admin.TopicView;
import io.ternmq.cli.client.CliConnection;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.message.PropertyNames;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Copies a queue. Messages can be copied while the source is in use; mutable state, such as offsets and timers, is
 * copied at the cut-over. After a failure, any method can be called again. Not thread-safe.
 */
public final class QueueCopy {
    /**
     * A cut-over ends when a round finds nothing new. After this many rounds, the source is considered still in use.
     */
    private static final int ROUNDS_MAX = 8;
    /**
     * The number of cut-over rounds that skip overdue delayed messages, so that the source can deliver them in order.
     */
    private static final int PATIENT_ROUNDS = 3;

    /**
     * How long the cut-over waits before it reads a shard's committed offsets, which lag acknowledgements by up to a
     * second.
     */
    private static final long OFFSETS_LAG_NS = 1_500_000_000;

    private static final long PATIENCE_NS = 250_000_000;

    private final TopicCopy.Sides sides;
    private final Set<String> selected;
    private final boolean allowsReordering;
    private final Consumer<String> notices;
    private final Runnable progress;
    private final DefinitionCopy definitions;
    private final DelayedCopy delayed;
    private final TargetTopics targetTopics;
    private final Map<String, TopicCopy> topics = new TreeMap<>();
    private Map<String, TopicAdmin.Change> sourceTopics = Map.of();
    /** Whether the delayed messages of all target topics have been listed. Copying must not start before then. */
    private boolean isPrepared;

    /**
     * @param selected the topics to copy; empty for all
     * @param allowsReordering whether the sides count as the same although ordered messages can be overtaken
     */
    public QueueCopy(
            CopySource source,
            CopyEndpoint from,
            CopyEndpoint to,
            Set<String> selected,
            boolean allowsReordering,
            Keep keep,
            Consumer<String> notices,
            Runnable progress) {
        this.sides = new TopicCopy.Sides(source, from, to, new WaitingCopies());
        this.selected = selected;
        this.targetTopics = new TargetTopics(to, keep, notices);
        // RocketMQ's clients hash keys in their own way, so a message's partition says nothing about a change.
        this.allowsReordering = allowsReordering || source instanceof RocketMqSource;
        this.notices = notices;
        this.progress = progress;
        this.definitions = new DefinitionCopy(to, notices);
        this.delayed = new DelayedCopy(sides, topics::get);
    }

    /** @param connection the connection to use if the source is a server (TernMQ or Apache RocketMQ) */
    public static CopySource source(CopyEndpoint from, @Nullable CliConnection connection) {
        try {
            from.checkReachable();
        } catch (UnsupportedException notTern) {
            if (connection == null) {
                throw notTern;
            }
            return new RocketMqSource(from, connection);
        }
        return new TernSource(from);
    }

    /**
     * Finds the source's new topics and creates them in the target. Also reads any messages that the target already has
     * in those topics.
     */
    public void findTopics() {
        sourceTopics = sides.source().topics();
        for (String name : selected) {
            if (!sourceTopics.containsKey(name) || GroupTopics.contains(name)) {
                throw new InvalidRequestException(
                        "--topic: '" + NameEscaping.unescape(name) + "' (expected: a topic of the source)");
            }
        }
        open(sourceTopics.keySet().stream()
                .filter(name -> !GroupTopics.contains(name) && (selected.isEmpty() || selected.contains(name)))
                .toList());
    }

    private void open(List<String> names) {
        List<String> added =
                names.stream().filter(name -> !topics.containsKey(name)).toList();
        if (added.isEmpty() && isPrepared) {
            return;
        }
        isPrepared = false;
        Map<String, TopicView> existing =
                sides.to().topics().stream().collect(Collectors.toMap(TopicView::name, topic -> topic));
        for (String name : added) {
            TopicAdmin.Change settings = settingsOf(name);
            List<Partition> sources = GroupTopics.isRetries(name) ? List.of() : sourcePartitions(name);
            NumberedPartitions numbered = sides.source().hasPartitionNumbers()
                    ? sides.from().numbered(name, sources)
                    : NumberedPartitions.inRouteOrder(sources);
            PartitionLayout layout = targetTopics.layOut(name, settings, numbered, existing.containsKey(name));
            layout.requireFit();
            var topic = new TopicCopy(
                    name, sides, layout, DefinitionCopy.isCompacted(settings), () -> definitions.unset(name));
            topic.readBack();
            if (existing.containsKey(name) && !GroupTopics.contains(name)) {
                definitions.planUnset(existing.get(name), settings);
            }
            topics.put(name, topic);
        }
        readTarget();
        isPrepared = true;
    }

    private List<Partition> sourcePartitions(String topic) {
        List<Partition> partitions = sides.source().partitions(topic);
        if (partitions.isEmpty() || Boolean.FALSE.equals(settingsOf(topic).readable())) {
            throw new InvalidRequestException("topic '" + NameEscaping.unescape(topic)
                    + "' in the source is not readable; make it readable, and repeat the copy");
        }
        return partitions;
    }

    private TopicAdmin.Change settingsOf(String topic) {
        return sourceTopics.getOrDefault(topic, TopicAdmin.Change.NONE);
    }

    private void readTarget() {
        delayed.beginRound();
        topics.values().forEach(TopicCopy::readBack);
    }

    /** Copies the topics up to their current ends, and returns whether they had new messages. */
    public boolean catchUp() {
        boolean hadNew = false;
        for (TopicCopy topic : topics.values()) {
            hadNew |= topic.catchUp(progress);
        }
        return hadNew;
    }

    /** Returns how many of the source's messages this run has copied or found in the target. */
    public long done() {
        return topics.values().stream().mapToLong(TopicCopy::done).sum();
    }

    public long total() {
        return topics.values().stream().mapToLong(TopicCopy::total).sum();
    }

    /**
     * Copies the remaining data, and compares source and target. Schedules are copied only if everything else matches.
     */
    public List<CopyCount> cutOver() {
        long beganNs = sides.from().engine().nanoTime();
        findTopics();
        List<CopySource.SourceGroup> groups = sides.source().groups().stream()
                .filter(group -> selected.isEmpty() || !Collections.disjoint(selected, group.topics()))
                .toList();
        openGroups(groups);
        if (!groups.isEmpty() && !sides.from().isDatabase()) {
            for (long leftNs = OFFSETS_LAG_NS; leftNs > 0; ) {
                leftNs = beganNs + OFFSETS_LAG_NS - sides.from().engine().nanoTime();
                LockSupport.parkNanos(leftNs);
            }
        }
        Map<String, Map<Partition, Long>> committed = new HashMap<>();
        Map<String, List<GroupResume>> resumes = new TreeMap<>();
        boolean isSettled = false;
        for (int round = 0; round < ROUNDS_MAX && !isSettled; round++) {
            readTarget();
            var _ = catchUp();
            for (CopySource.SourceGroup group : groups) {
                Map<Partition, Long> offsets = committed(group);
                resumes.put(group.name(), skipRetries(group, offsets));
                committed.put(group.name(), offsets);
            }
            // copy the timers before the last catchUp, so that a message that comes due in between is not missed
            boolean lackedSome = offerDelayed(round < PATIENT_ROUNDS);
            lackedSome |= offerRetries(groups, committed);
            lackedSome |= offerSkipped(resumes);
            delayed.flush();
            isSettled = !catchUp() && !lackedSome;
        }
        delayed.cancelObsolete(notices);
        resumes.forEach(this::reportRepeats);
        List<CopyCount> counts = compare(groups, committed, isSettled);
        topics.keySet().stream()
                .filter(name -> !GroupTopics.contains(name))
                .forEach(name -> definitions.set(name, settingsOf(name)));
        topics.keySet().stream()
                .filter(GroupTopics::isDeadLetters)
                .forEach(name -> definitions.setRetention(name, settingsOf(name)));
        List<ScheduleAdmin.Schedule> schedules = sides.source().schedules().stream()
                .filter(schedule -> selected.isEmpty() || selected.contains(schedule.topic()))
                .toList();
        if (!schedules.isEmpty()) {
            counts.add(definitions.put(schedules, counts.stream().allMatch(CopyCount::isSame)));
        }
        return counts;
    }

    private void openGroups(List<CopySource.SourceGroup> groups) {
        List<String> names = new ArrayList<>();
        for (CopySource.SourceGroup group : groups) {
            definitions.set(group.name(), group.settings());
            if (!sides.to().isDatabase()) {
                names.add(GroupTopics.RETRIES + group.name());
            }
            if (group.isBusy()) {
                notices.accept("group '" + NameEscaping.unescape(group.name()) + "' has members or unacknowledged "
                        + "messages in the source; it gets those again, and may get later ones again");
            }
        }
        for (String name : sourceTopics.keySet()) {
            // dead letters outlive their group
            if (GroupTopics.isDeadLetters(name)
                    && (selected.isEmpty()
                            || groups.stream()
                                    .anyMatch(group -> name.equals(GroupTopics.DEAD_LETTERS + group.name())))) {
                names.add(name);
            }
        }
        open(names);
        topics.forEach((name, topic) -> {
            if (!GroupTopics.isRetries(name)) {
                topic.update(sourcePartitions(name));
            }
        });
    }

    private Map<Partition, Long> committed(CopySource.SourceGroup group) {
        Map<Partition, Long> offsets = new HashMap<>();
        for (String name : group.topics()) {
            TopicCopy topic = topics.get(name);
            for (Partition partition :
                    topic == null ? List.<Partition>of() : topic.layout().sources()) {
                sides.from().committed(group.name(), partition).ifPresent(offset -> offsets.put(partition, offset));
            }
        }
        return offsets;
    }

    /** Moves a group's offsets past the messages that are copied as retries. */
    private List<GroupResume> skipRetries(CopySource.SourceGroup group, Map<Partition, Long> offsets) {
        boolean isOrdered = Boolean.TRUE.equals(group.settings().ordered());
        List<GroupResume> resumes = new ArrayList<>();
        for (Partition partition : group.isBusy() ? List.copyOf(offsets.keySet()) : List.<Partition>of()) {
            if (!GroupTopics.contains(partition.topic())) {
                OffsetAdmin.Checkpoint checkpoint = sides.from().checkpoint(group.name(), partition);
                if (!checkpoint.pending().isEmpty()) {
                    GroupResume resume = GroupResume.of(sides.from(), partition, checkpoint, isOrdered);
                    offsets.put(partition, resume.offset());
                    resumes.add(resume);
                }
            }
        }
        return resumes;
    }

    private boolean offerSkipped(Map<String, List<GroupResume>> resumes) {
        boolean[] lackedSome = {false};
        resumes.forEach((group, ofGroup) -> ofGroup.stream()
                .flatMap(resume -> resume.retries().stream())
                .forEach(retry -> lackedSome[0] |= delayed.offerRetry(group, retry.dueMs(), retry.message())));
        return lackedSome[0];
    }

    private void reportRepeats(String group, List<GroupResume> resumes) {
        long count = resumes.stream().mapToLong(GroupResume::repeatedCount).sum();
        if (count > 0) {
            notices.accept("group '" + NameEscaping.unescape(group) + "' gets up to " + count + " acknowledged messages"
                    + " again, because an earlier message is unacknowledged and must keep its place in the order");
        }
    }

    private boolean offerDelayed(boolean isPatient) {
        long nowMs = sides.from().engine().clock().millis();
        boolean[] lackedSome = {false};
        boolean[] waits = {false};
        sides.source().forEachDelayed(one -> {
            String group = GroupTopics.isRetries(one.topic())
                    ? one.topic().substring(GroupTopics.RETRIES.length())
                    : one.message().reserved().get(PropertyNames.RETRY_GROUP);
            if (group != null) {
                lackedSome[0] |= delayed.offerRetry(group, one.dueMs(), one.message());
            } else {
                boolean mayWait = isPatient && one.dueMs() <= nowMs;
                boolean lacked = delayed.offerDelayed(one, mayWait);
                lackedSome[0] |= lacked;
                waits[0] |= lacked && mayWait;
            }
        });
        if (waits[0]) {
            LockSupport.parkNanos(PATIENCE_NS);
        }
        return lackedSome[0];
    }

    /**
     * Copies the retry messages that are due, unconsumed and missing from the target. Returns whether there were any.
     */
    private boolean offerRetries(List<CopySource.SourceGroup> groups, Map<String, Map<Partition, Long>> committed) {
        boolean[] lackedSome = {false};
        for (CopySource.SourceGroup group : groups) {
            retryTopics(group, groups).forEach((name, origin) -> {
                for (Partition partition : sourcePartitions(name)) {
                    long from = sides.from().committed(group.name(), partition).orElse(0);
                    long _ = sides.from().readFrom(partition, from, message -> {
                        lackedSome[0] |= offerRetry(
                                group.name(),
                                partition,
                                origin.isEmpty() ? message : CopiedMessages.inTopic(message, origin));
                    });
                }
            });
        }
        for (TopicCopy topic : topics.values()) {
            topic.retries().forEach((place, group) -> {
                Map<Partition, Long> offsets = committed.get(group);
                if (offsets != null && place.offset() >= offsets.getOrDefault(place.partition(), 0L)) {
                    sides.from().read(place.partition(), place.offset()).messages().stream()
                            .filter(message -> message.offset() == place.offset())
                            .forEach(message -> lackedSome[0] |= offerRetry(group, place.partition(), message));
                }
            });
        }
        return lackedSome[0];
    }

    private boolean offerRetry(String group, Partition partition, StoredMessage message) {
        if (sides.source().isPacked(partition, message)) {
            throw CopiedMessages.codecMissing(message.id(), partition.topic());
        }
        return delayed.offerRetry(group, 0, message);
    }

    /**
     * Maps each retry topic of a source group to the topic whose retries it holds. RocketMQ has one POP retry topic per
     * topic. The group's general retry topic maps to an empty string, because its messages name their original topics.
     */
    private Map<String, String> retryTopics(CopySource.SourceGroup group, List<CopySource.SourceGroup> all) {
        String own = GroupTopics.RETRIES + group.name();
        Map<String, String> origins = new TreeMap<>(Map.of(own, ""));
        for (String topic : group.topics()) {
            origins.put(own + '+' + topic, topic);
            if (all.stream().noneMatch(other -> other.name().equals(group.name() + '_' + topic))) {
                origins.put(own + '_' + topic, topic);
            }
        }
        origins.keySet().retainAll(sourceTopics.keySet());
        return origins;
    }

    private List<CopyCount> compare(
            List<CopySource.SourceGroup> groups, Map<String, Map<Partition, Long>> committed, boolean isSettled) {
        List<CopyCount> counts = new ArrayList<>();
        topics.forEach((name, topic) -> {
            if (!GroupTopics.isRetries(name)) {
                CopyCount count = topic.compare();
                counts.add(count);
                if (topic.strayCount() > 0) {
                    notices.accept(
                            "topic '" + NameEscaping.unescape(name) + "': " + topic.strayCount()
                                    + " ordered messages are not in the partition that their key has now, as after a change"
                                    + " of the partition count; unless they are consumed, later ones can overtake them in the target");
                }
                if (!allowsReordering && topic.hasUnconsumedStrays(committed.values())) {
                    counts.add(new CopyCount("order", name, topic.strayCount(), 0));
                    notices.accept(
                            "let the groups consume them in the source and repeat the copy, or add --allow-reordering");
                }
                if (!count.isSame() && topic.unreadable() > 0) {
                    notices.accept("topic '" + NameEscaping.unescape(name) + "': the source could not return "
                            + topic.unreadable() + " of its messages, which are corrupt or were deleted during the"
                            + " copy; running the copy again does not bring them back");
                }
            }
        });
        counts.addAll(delayed.compare());
        for (CopySource.SourceGroup group : groups) {
            Map<Partition, Long> offsets = translate(group.name(), committed.getOrDefault(group.name(), Map.of()));
            counts.add(
                    new CopyCount("offsets", group.name(), offsets.size(), definitions.commit(group.name(), offsets)));
        }
        long undecided = Stream.concat(sides.source().undecided().stream(), sides.source().heldBackTopics().stream())
                .filter(topics::containsKey)
                .count();
        if (undecided > 0) {
            counts.add(new CopyCount("undecided transactions", "", undecided, 0));
        }
        if (!isSettled) {
            counts.add(new CopyCount("sources still in use", "", 1, 0));
        }
        return counts;
    }

    private Map<Partition, Long> translate(String group, Map<Partition, Long> committed) {
        Map<Partition, Long> offsets = new HashMap<>();
        Set<String> consumed = committed.keySet().stream().map(Partition::topic).collect(Collectors.toSet());
        topics.forEach((name, topic) -> {
            if (consumed.contains(name)) {
                offsets.putAll(topic.translate(committed));
            }
        });
        TopicCopy retries = topics.get(GroupTopics.RETRIES + group);
        for (Partition partition :
                retries == null ? List.<Partition>of() : retries.layout().targets()) {
            // without a committed offset, a group that starts at the latest message would skip the copied retries
            if (sides.to().committed(group, partition).isEmpty()) {
                definitions.commit(
                        group, Map.of(partition, sides.to().range(partition).begin()));
            }
        }
        return offsets;
    }
}
