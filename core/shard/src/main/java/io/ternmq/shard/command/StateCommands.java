package io.ternmq.shard.command;

import io.ternmq.protocol.legacy.LegacyKeys;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.naming.SettingKey;
import io.ternmq.protocol.partition.PartitionMap;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.shard.catalog.Attributes;
import io.ternmq.shard.catalog.Deletion;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.catalog.GroupRates;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.catalog.TopicTemplate;
import io.ternmq.shard.command.FirstStarts.FirstOffset;
import io.ternmq.shard.record.CommittedOffset;
import io.ternmq.shard.record.ControlRecord;
import io.ternmq.shard.record.HalfMessage;
import io.ternmq.shard.record.LeasesForgotten;
import io.ternmq.shard.record.OffsetsCommitted;
import io.ternmq.shard.record.OffsetsDeleted;
import io.ternmq.shard.state.GroupRows;
import io.ternmq.shard.state.GroupStartRows;
import io.ternmq.shard.state.HeapBytes;
import io.ternmq.shard.state.PendingProgress;
import io.ternmq.shard.state.Progress;
import io.ternmq.shard.state.Settings;
import io.ternmq.shard.state.StateWrite;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Factories for commands that read or change topics, groups, offsets and settings. Thread-safe. */
public final class StateCommands {
    /**
     * The maximum bytes, without names, of one offset and of the records about its queue's leases and start.
     */
    private static final int OFFSET_BYTES = 128 + FirstStarts.ROW_BYTES;

    private StateCommands() {}

    /** Creates or updates a topic. The result is the current topic. */
    public static StateCommand<Topic> putTopic(TopicConfig config, Outcome<Topic> outcome) {
        return StateCommand.write(outcome, d -> putTopic(d, config));
    }

    /** Creates a topic unless it exists. The result is the new topic; empty if one existed. */
    public static StateCommand<Optional<Topic>> createTopic(TopicConfig config, Outcome<Optional<Topic>> outcome) {
        return StateCommand.write(
                outcome,
                d -> d.state().topics().get(config.name()) == null
                        ? Optional.of(putTopic(d, config))
                        : Optional.empty());
    }

    /** Creates a topic unless it exists. The result is the current topic. */
    public static StateCommand<Topic> putTopicIfAbsent(TopicConfig config, Outcome<Topic> outcome) {
        return StateCommand.write(outcome, d -> {
            Topic existing = d.state().topics().get(config.name());
            return existing == null ? putTopic(d, config) : existing;
        });
    }

    /**
     * Like {@link #putTopicIfAbsent}, but never rejected for lack of memory. Use it only for the few internal topics.
     */
    public static Command putInternalTopicIfAbsent(TopicConfig config, Outcome<Topic> outcome) {
        return StateCommand.write(outcome, d -> {
            if (d.state().topics().get(config.name()) == null) {
                d.requireSpace(Decision.RECORDS_BYTES);
            }
            return d.ensureTopic(config);
        });
    }

    /** Deletes a topic with its messages and consumer offsets. The result is whether it existed. */
    public static Command deleteTopic(String topic, Outcome<Boolean> outcome) {
        return StateCommand.write(outcome, d -> {
            requireDeletable(topic);
            return deleteTopic(d, topic);
        });
    }

    /** @throws RejectedException for a system topic, the audit log, or a topic that stores MQTT's sessions */
    public static void requireDeletable(String topic) {
        if (Names.isSystemTopic(topic)) {
            throw new RejectedException(ErrorCode.ILLEGAL, "topic: " + topic + " (expected: a non-system topic)");
        }
        if (topic.equals(Names.AUDIT_TOPIC)) {
            throw new RejectedException(
                    ErrorCode.ILLEGAL, "topic: " + topic + " (expected: one that is not the audit log)");
        }
        if (topic.equals(Names.MQTT_PAGES_TOPIC) || topic.equals(Names.MQTT_PARKED_TOPIC)) {
            throw new RejectedException(
                    ErrorCode.ILLEGAL, "topic: " + topic + " (expected: one that does not store MQTT's sessions)");
        }
    }

    /** Deletes a topic as part of another command. Returns whether it existed. */
    public static boolean deleteTopic(Decision decision, String topic) {
        return TopicDeletion.decide(decision, topic).isPresent();
    }

    /**
     * Creates or updates a group. The result is the current configuration.
     *
     * @throws IllegalArgumentException if a rate attribute is invalid
     */
    public static Command putGroup(GroupConfig config, Outcome<GroupConfig> outcome) {
        GroupRates.of(config);
        return StateCommand.write(outcome, d -> putGroup(d, config));
    }

    /**
     * Creates or changes a group. The change runs on the shard thread, so that concurrent changes all take effect.
     *
     * @param declares whether the group gets the row {@link GroupRows#DECLARED}
     */
    public static Command changeGroup(
            String name, UnaryOperator<GroupConfig> change, boolean declares, Outcome<GroupConfig> outcome) {
        return StateCommand.write(outcome, d -> {
            GroupConfig existing = d.state().groups().get(name);
            GroupConfig stored = putGroup(d, change.apply(existing == null ? GroupConfig.of(name) : existing));
            if (declares && !d.state().table().contains(GroupRows.DECLARED.key(name))) {
                d.put(GroupRows.DECLARED.key(name), true);
            }
            return stored;
        });
    }

    /** Creates a group unless it exists. The result is the current configuration. */
    public static Command putGroupIfAbsent(GroupConfig config, Outcome<GroupConfig> outcome) {
        return StateCommand.write(outcome, d -> {
            GroupConfig existing = d.state().groups().get(config.name());
            return existing == null ? putGroup(d, config) : existing;
        });
    }

    /** Deletes a group's configuration and optionally its offsets. The result is whether the group existed. */
    public static Command deleteGroup(String group, boolean withProgress, Outcome<Boolean> outcome) {
        return StateCommand.write(outcome, d -> deleteGroup(d, group, withProgress));
    }

    /** Deletes a group as part of another command. Returns whether it existed. */
    public static boolean deleteGroup(Decision decision, String group, boolean withProgress) {
        var deleted = decision.state().groups().decideDelete(group);
        if (deleted.isPresent()) {
            decision.delete(GroupStartRows.started(group));
            AwaitedTopics.removeGroup(decision, group);
        }
        deleted.ifPresent(record -> append(decision, record));
        if (withProgress) {
            deleteOffsets(decision, group);
        }
        return deleted.isPresent();
    }

    /**
     * Ends a group's consumption of a topic. The result is the backlog that it gives up; empty if it did not consume the
     * topic in this shard.
     */
    public static Command removeTopic(String group, String topic, Outcome<OptionalLong> outcome) {
        return StateCommand.write(outcome, d -> {
            boolean hasOffsets = d.progress().topics(group).contains(topic);
            boolean isHeld = hasOffsets
                    || d.state().table().contains(GroupRows.SUBSCRIPTION.key(group, topic))
                    || d.progress().subscriptions().contains(group, topic);
            boolean isConsumed = isHeld || AwaitedTopics.contains(d, group, topic);
            if (!isConsumed && d.state().groups().get(group) == null) {
                return OptionalLong.empty();
            }
            d.requireSpace(2L * Decision.RECORDS_BYTES);
            long backlog = isHeld ? UnconsumedMessages.discardTopic(d, group, topic) : 0;
            AwaitedTopics.remove(d, group, topic);
            d.append(new OffsetsDeleted(group, topic));
            d.progress().discard(group, topic);
            return isConsumed ? OptionalLong.of(backlog) : OptionalLong.empty();
        });
    }

    /** Deletes the offsets of a deleted group as part of another command. */
    public static void deleteOffsets(Decision decision, String group) {
        UnconsumedMessages.discardGroup(decision, group);
        if (decision.state().progress().decideDelete(group, "").isPresent()
                || GroupRows.hasPendingOffsets(decision.state().table(), group)) {
            append(decision, new OffsetsDeleted(group, ""));
        }
        decision.progress().discardGroup(group);
    }

    /**
     * Commits an offset for a caller that is not a member of the group. The offset is visible immediately and is
     * written to the log within a second. A crash therefore loses at most one second of commits. If the queue is
     * leased, this acts like {@link #resetOffsets} and ends all leases on the queue.
     */
    public static Command commitOffset(CommittedOffset offset, Outcome<CommittedOffset> outcome) {
        return StateCommand.write(outcome, d -> {
            checkPending(d, offset);
            if (d.progress().isLeased(offset) || isStart(d, offset)) {
                seek(d, List.of(offset), FirstOffset.COMMIT);
            } else {
                onBuffered(d, offset);
                d.progress().seek(offset);
            }
            return offset;
        });
    }

    /**
     * Commits a group member's offset. Like {@link #commitOffset}, except that a member with an outdated offset cannot
     * undo what the group's lease consumers have acknowledged in the meantime.
     */
    public static Command reportOffset(CommittedOffset offset, Outcome<CommittedOffset> outcome) {
        return StateCommand.write(outcome, d -> {
            checkPending(d, offset);
            if (isStart(d, offset)) {
                seek(d, List.of(offset), FirstOffset.COMMIT);
            } else {
                onBuffered(d, offset);
                d.progress().report(offset);
            }
            return offset;
        });
    }

    private static void onBuffered(Decision decision, CommittedOffset offset) {
        if (decision.state().table().count(FirstStarts.TYPE) > 0 && decision.hasSpace(Decision.RECORDS_BYTES)) {
            FirstStarts.onOffsets(decision, List.of(offset), FirstOffset.COMMIT);
        }
    }

    /**
     * Returns whether this is the group's first offset in the queue, which is durable on completion if the disk has
     * space. A group that starts at the latest message and lost that offset would skip what has arrived since.
     */
    private static boolean isStart(Decision decision, CommittedOffset offset) {
        return decision.progress().get(offset.group(), offset.topic(), offset.queueId()) == Progress.NONE
                && !decision.progress().hasLeases(offset)
                && decision.hasSpace(2L * Decision.RECORDS_BYTES);
    }

    /** Resets consumer offsets on an operator's request. Durable on completion. */
    public static Command resetOffsets(List<CommittedOffset> offsets, Outcome<List<CommittedOffset>> outcome) {
        return StateCommand.write(outcome, d -> {
            resetOffsets(d, offsets, FirstOffset.SKIP);
            return offsets;
        });
    }

    /** Stores offsets as part of another command, and ends the leases on their queues. */
    public static void resetOffsets(Decision decision, List<CommittedOffset> offsets, FirstOffset meaning) {
        offsets.forEach(offset -> checkOffset(decision, offset));
        admitOffsets(decision, offsets);
        seek(decision, offsets, meaning);
    }

    /** Deletes a group's offsets in some queues of a topic, as part of another command. */
    public static void deleteOffsets(Decision decision, String group, Topic topic, Set<Integer> queueIds) {
        Map<Boolean, List<CommittedOffset>> isDeleted = IntStream.range(0, topic.queueCount())
                .filter(queueId -> decision.progress().get(group, topic.name(), queueId) != Progress.NONE)
                .mapToObj(queueId -> new CommittedOffset(group, topic.name(), queueId, Progress.NONE))
                .collect(Collectors.partitioningBy(offset -> queueIds.contains(offset.queueId())));
        List<CommittedOffset> deleted = isDeleted.getOrDefault(true, List.of());
        seek(decision, deleted, FirstOffset.SKIP);
        if (!deleted.isEmpty() && isDeleted.getOrDefault(false, List.of()).isEmpty()) {
            append(decision, new OffsetsDeleted(group, topic.name()));
        }
    }

    /**
     * Makes a group start at the end of a topic, unless it has an offset in any of its queues. Durable on completion.
     */
    public static Command startAtEnd(String group, Topic topic, Outcome<Boolean> outcome) {
        return StateCommand.write(outcome, d -> {
            if (IntStream.range(0, topic.queueCount())
                    .anyMatch(id -> d.progress().get(group, topic.name(), id) != Progress.NONE)) {
                return false;
            }
            if (!d.state().topics().isLive(topic.queueNo(0))) {
                throw RejectedException.unknownTopic(topic.name());
            }
            List<CommittedOffset> offsets = IntStream.range(0, topic.queueCount())
                    .mapToObj(id -> new CommittedOffset(group, topic.name(), id, d.lastStableOffset(topic.queueNo(id))))
                    .toList();
            resetOffsets(d, offsets, FirstOffset.START);
            return true;
        });
    }

    /** Stores offsets that have been checked and {@linkplain #admitOffsets admitted}. */
    public static void seek(Decision decision, List<CommittedOffset> offsets, FirstOffset meaning) {
        decision.requireSpace(Decision.RECORDS_BYTES
                + offsets.stream()
                        .mapToLong(offset -> OFFSET_BYTES
                                + 2L * (offset.group().length() + offset.topic().length()))
                        .sum());
        FirstStarts.onOffsets(decision, offsets, meaning);
        offsets.forEach(offset -> clearProgress(decision, offset));
        OffsetsCommitted.inParts(offsets).forEach(decision::append);
    }

    /** Reads consumer offsets. The function runs on the shard thread and must be fast. */
    public static <T> Command readProgress(Function<PendingProgress, T> query, Outcome<T> outcome) {
        return StateCommand.read(outcome, d -> query.apply(d.progress()));
    }

    /**
     * Finds the current position of the pending half message originally stored at {@code id}. If no such message is
     * pending, the result is {@code id} itself.
     */
    public static Command locateHalfMessage(long id, Outcome<Long> outcome) {
        return StateCommand.read(outcome, d -> {
            HalfMessage half = d.state().halfMessages().get(id);
            return half == null ? id : half.position();
        });
    }

    public static Command countTimers(Outcome<Map<String, Long>> outcome) {
        return StateCommand.read(outcome, d -> d.state().timers().pendingCounts());
    }

    /** Sets a key-value setting. The result is the value. */
    public static Command putSetting(SettingKey key, String value, Outcome<String> outcome) {
        return StateCommand.write(outcome, d -> {
            putSetting(d, key, value);
            return value;
        });
    }

    static void putSetting(Decision decision, SettingKey key, String value) {
        admitSetting(decision, key, value);
        decision.state().settings().decidePut(key, value).ifPresent(record -> append(decision, record));
    }

    /** Sets a row of the state table, within its limits and the memory budget. The result is the value. */
    public static <V> Command put(StateKey<V> key, V value, Outcome<V> outcome) {
        return StateCommand.write(outcome, d -> {
            put(d, key, value);
            return value;
        });
    }

    /** Sets a row of the state table as part of another command, within its limits and the memory budget. */
    public static <V> void put(Decision decision, StateKey<V> key, V value) {
        var write = new StateWrite(decision.state(), key, value);
        admit(decision, write);
        if (write.isChange()) {
            append(decision, write.record());
        }
    }

    private static void admit(Decision decision, StateWrite write) {
        write.requireCapacity(false);
        decision.requireHeadroom(MemoryUse.METADATA, write.growthBytes());
    }

    private static void admitSetting(Decision decision, SettingKey key, String value) {
        Settings settings = decision.state().settings();
        String problem = settings.problem(key, value);
        if (problem != null) {
            throw new RejectedException(ErrorCode.BUSY, problem);
        }
        if (LegacyKeys.isReserved(key.namespace())) {
            decision.requireHeadroom(MemoryUse.METADATA, settings.growthBytes(key, value));
        } else {
            decision.requireMemory(MemoryUse.METADATA, settings.growthBytes(key, value));
        }
    }

    /** Deletes a key-value setting. The result is whether it existed. */
    public static Command deleteSetting(SettingKey key, Outcome<Boolean> outcome) {
        return StateCommand.write(outcome, d -> {
            var deleted = d.state().settings().decideDelete(key);
            deleted.ifPresent(record -> append(d, record));
            return deleted.isPresent();
        });
    }

    /** Creates or updates a topic as part of another command. */
    public static Topic putTopic(Decision decision, TopicConfig config) {
        return TopicChanges.put(decision, checked(decision, config));
    }

    /** Validates a topic's attributes, and returns the configuration to store. */
    static TopicConfig checked(Decision decision, TopicConfig config) {
        Topic existing = decision.state().topics().get(config.name());
        rejectIfInvalid(Attributes.problem(
                config, existing == null ? Map.of() : existing.config().attributes()));
        return Attributes.stored(
                config, existing == null ? Map.of() : existing.config().attributes());
    }

    /**
     * Creates or updates topics and groups, whose names differ, as part of another command.
     *
     * @param totals by name, the partition counts of the topics that are counted over all shards
     */
    public static void putAll(
            Decision decision, List<TopicConfig> topics, Map<String, Integer> totals, List<GroupConfig> groups) {
        long bytes = 0;
        int addedQueues = 0;
        for (TopicConfig topic : topics) {
            Topic existing = decision.state().topics().get(topic.name());
            String problem = Attributes.problem(
                    topic, existing == null ? Map.of() : existing.config().attributes());
            rejectIfInvalid(problem == null ? null : "topic " + topic.name() + ": " + problem);
            int known = existing == null ? 0 : existing.queueCount();
            Integer total = totals.get(topic.name());
            int shards = Math.max(1, decision.state().shardCount().latest());
            int queues =
                    total == null ? topic.queueCount() : (Math.min(total, PartitionMap.TOTAL_MAX) - 1) / shards + 1;
            bytes += HeapBytes.ofTopic(topic, Math.max(known, queues)) - HeapBytes.of(existing);
            addedQueues += Math.max(0, queues - known);
        }
        for (GroupConfig group : groups) {
            GroupConfig existing = decision.state().groups().get(group.name());
            String problem = Attributes.problem(
                    group, existing == null ? Map.of() : existing.attributes(), decision.featureLevel());
            rejectIfInvalid(problem == null ? null : "group " + group.name() + ": " + problem);
            bytes += HeapBytes.of(group) - HeapBytes.of(existing);
            bytes += existing == null ? HeapBytes.ofTopic(TopicTemplate.retryTopic(group), group.retryQueues()) : 0;
        }
        // The account is charged only when the command ends, so the single checks below do not add up.
        decision.requireMemory(MemoryUse.METADATA, bytes);
        String problem = decision.memory().partitionsProblem(addedQueues);
        if (problem != null) {
            throw new RejectedException(ErrorCode.BUSY, problem);
        }
        decision.requireSpace(Decision.RECORDS_BYTES + Math.max(0, bytes));
        groups.forEach(group -> putGroup(decision, group));
        for (TopicConfig topic : topics) {
            Integer total = totals.get(topic.name());
            var _ = total == null ? putTopic(decision, topic) : TopicTotals.put(decision, topic, total);
        }
        for (GroupConfig group : groups) {
            decision.ensureTopic(TopicTemplate.retryTopic(group));
            DeclaredOffsets.ofGroup(decision, group).append(); // the new topics could not see the group yet
        }
    }

    /**
     * Checks that a topic's creation or change fits the memory budget. Retry and dead-letter topics of existing groups
     * may use the headroom.
     *
     * @throws RejectedException if it does not fit
     */
    static void requireMemory(Decision decision, Topic topic, @Nullable Topic existing) {
        String name = topic.name();
        int queueCount = topic.queueCount();
        long bytes = HeapBytes.of(topic) - HeapBytes.of(existing);
        String group = Names.isRetryTopic(name)
                ? Names.groupOfRetryTopic(name)
                : Names.isDeadLetterTopic(name) ? name.substring(Names.DEAD_LETTER_PREFIX.length()) : "";
        requireMemory(decision, group, bytes);
        String problem =
                decision.memory().partitionsProblem(queueCount - (existing == null ? 0 : existing.queueCount()));
        if (problem != null && decision.state().groups().get(group) == null) {
            throw new RejectedException(ErrorCode.BUSY, problem);
        }
    }

    private static void requireMemory(Decision decision, String group, long bytes) {
        if (decision.state().groups().get(group) == null) {
            decision.requireMemory(MemoryUse.METADATA, bytes);
        } else {
            decision.requireHeadroom(MemoryUse.METADATA, bytes);
        }
    }

    /**
     * Checks that the offset fits the memory budget. {@code earlierBytes} is the memory needed for the offsets already
     * checked. Returns the new total, including this offset.
     */
    private static long admitOffset(Decision decision, CommittedOffset offset, long earlierBytes) {
        long bytes = decision.state().progress().growthBytes(offset.group(), offset.topic(), offset.queueId());
        if (bytes > 0) {
            requireMemory(decision, offset.group(), earlierBytes + bytes);
        }
        return earlierBytes + bytes;
    }

    /**
     * Checks that the offsets fit the memory budget. A group's offsets in one topic are stored in one array, so only
     * the highest queue id of each group and topic determines the memory needed.
     */
    public static void admitOffsets(Decision decision, List<CommittedOffset> offsets) {
        Map<List<String>, CommittedOffset> highest = new HashMap<>();
        for (CommittedOffset offset : offsets) {
            highest.merge(List.of(offset.group(), offset.topic()), offset, (a, b) -> a.queueId() > b.queueId() ? a : b);
        }
        long bytes = 0;
        for (CommittedOffset offset : highest.values()) {
            bytes = admitOffset(decision, offset, bytes);
        }
    }

    /** Creates or updates a group as part of another command. */
    public static GroupConfig putGroup(Decision decision, GroupConfig config) {
        GroupConfig existing = decision.state().groups().get(config.name());
        if (existing == null) {
            rejectIfBeingDeleted(decision, Deletion.Kind.GROUP, config.name());
            rejectIfBeingDeleted(decision, Deletion.Kind.GROUP_WITH_OFFSETS, config.name());
        }
        rejectIfInvalid(Attributes.problem(
                config, existing == null ? Map.of() : existing.attributes(), decision.featureLevel()));
        decision.requireMemory(MemoryUse.METADATA, HeapBytes.of(config) - HeapBytes.of(existing));
        DeclaredOffsets offsets = DeclaredOffsets.ofGroup(decision, config).admitted();
        decision.state().groups().decidePut(config).ifPresent(record -> append(decision, record));
        offsets.append();
        return config;
    }

    /** A shard that has not applied a deletion yet would accept messages or offsets for the successor, and lose them. */
    static void rejectIfBeingDeleted(Decision decision, Deletion.Kind kind, String name) {
        if (decision.state().table().contains(kind.tombstone(name))) {
            throw new RejectedException(
                    ErrorCode.BUSY,
                    "the " + (kind == Deletion.Kind.TOPIC ? "topic" : "group") + " '" + name
                            + "' is still being deleted on other shards; try again when every shard has a leader");
        }
    }

    private static void rejectIfInvalid(@Nullable String problem) {
        if (problem != null) {
            throw new RejectedException(ErrorCode.ILLEGAL, problem);
        }
    }

    private static void append(Decision decision, ControlRecord record) {
        decision.requireSpace(Decision.RECORDS_BYTES);
        decision.append(record);
    }

    private static void clearProgress(Decision decision, CommittedOffset offset) {
        decision.progress().discard(offset);
        if (decision.progress().hasLeases(offset)) {
            decision.append(new LeasesForgotten(offset.group(), offset.topic(), offset.queueId()));
        }
    }

    /** Limits the number of buffered offset commits, because they cannot be written while the disk is full. */
    private static void checkPending(Decision decision, CommittedOffset offset) {
        checkOffset(decision, offset);
        admitOffset(decision, offset, 0);
        if (decision.progress().isFull()) {
            decision.requireSpace(Decision.RECORDS_BYTES);
        }
    }

    private static void checkOffset(Decision decision, CommittedOffset offset) {
        Topic topic = decision.state().topics().get(offset.topic());
        if (topic == null) {
            throw new RejectedException(
                    ErrorCode.UNKNOWN_TOPIC, "topic: " + offset.topic() + " (expected: one that exists)");
        }
        if (!topic.hasQueue(offset.queueId())) {
            throw new RejectedException(
                    ErrorCode.ILLEGAL,
                    "queueId: " + offset.queueId() + " (expected: 0.." + (topic.queueCount() - 1) + " of "
                            + offset.topic() + ")");
        }
        if (offset.offset() < 0) {
            throw new RejectedException(ErrorCode.ILLEGAL, "offset: " + offset.offset() + " (expected: 0 or more)");
        }
    }
}
