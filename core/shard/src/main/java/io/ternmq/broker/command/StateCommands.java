package io.ternmq.broker.command;

import io.ternmq.broker.catalog.Attributes;
import io.ternmq.broker.catalog.GroupConfig;
import io.ternmq.broker.catalog.GroupRates;
import io.ternmq.broker.catalog.Names;
import io.ternmq.broker.catalog.SettingKey;
import io.ternmq.broker.catalog.Topic;
import io.ternmq.broker.catalog.TopicConfig;
import io.ternmq.broker.memory.MemoryUse;
import io.ternmq.broker.record.CommittedOffset;
import io.ternmq.broker.record.ControlRecord;
import io.ternmq.broker.record.HalfMessage;
import io.ternmq.broker.record.LeasesForgotten;
import io.ternmq.broker.record.OffsetsCommitted;
import io.ternmq.broker.state.HeapBytes;
import io.ternmq.broker.state.PendingProgress;
import io.ternmq.broker.state.Settings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The commands that change or read topics, groups, progress and settings. Any thread makes them. */
public final class StateCommands {
    /** What an offset takes in a record at most, and what is forgotten with it. */
    private static final int OFFSET_BYTES = 1_024;

    /** Of the settings by which the server keeps alerts and redrives going. */
    private static final String OWN_NAMESPACE_PREFIX = "TERN_";

    private StateCommands() {}

    /** Makes the topic or changes its settings; answers with the topic as it then is. */
    public static Command putTopic(TopicConfig config, Outcome<Topic> outcome) {
        return new StateCommand<>(true, d -> putTopic(d, config), outcome);
    }

    /** Makes the topic where there is none of that name; answers with the topic as it then is. */
    public static Command putTopicIfAbsent(TopicConfig config, Outcome<Topic> outcome) {
        return new StateCommand<>(
                true,
                d -> {
                    Topic known = d.state().topics().get(config.name());
                    return known == null ? putTopic(d, config) : known;
                },
                outcome);
    }

    /** As {@link #putTopicIfAbsent}, for one of the server's few own topics, which the memory budget never rejects. */
    public static Command putOwnTopicIfAbsent(TopicConfig config, Outcome<Topic> outcome) {
        return new StateCommand<>(
                true,
                d -> {
                    if (d.state().topics().get(config.name()) == null) {
                        d.state().topics().decidePut(config).ifPresent(record -> append(d, record));
                    }
                    return Objects.requireNonNull(d.state().topics().get(config.name()));
                },
                outcome);
    }

    /** Deletes the topic, its messages and the groups' progress on it; answers whether there was one. */
    public static Command deleteTopic(String topic, Outcome<Boolean> outcome) {
        return new StateCommand<>(
                true,
                d -> {
                    if (Names.isSystemTopic(topic)) {
                        throw new RefusedException(
                                Refusal.ILLEGAL, "topic: " + topic + " (expected: one that is not the broker's own)");
                    }
                    var deleted = d.state().topics().decideDelete(topic);
                    deleted.ifPresent(record -> append(d, record));
                    d.progress().forgetTopic(topic);
                    return deleted.isPresent();
                },
                outcome);
    }

    /**
     * Makes the group or changes its settings; answers with the settings as they then are.
     *
     * @throws IllegalArgumentException when an attribute of the group that the broker understands is wrong
     */
    public static Command putGroup(GroupConfig config, Outcome<GroupConfig> outcome) {
        GroupRates unused = GroupRates.of(config);
        return new StateCommand<>(true, d -> putGroup(d, config), outcome);
    }

    /** Makes the group where there is none of that name; answers with the settings as they then are. */
    public static Command putGroupIfAbsent(GroupConfig config, Outcome<GroupConfig> outcome) {
        return new StateCommand<>(
                true,
                d -> {
                    GroupConfig known = d.state().groups().get(config.name());
                    return known == null ? putGroup(d, config) : known;
                },
                outcome);
    }

    /** Deletes the group's settings, and its progress too if asked to; answers whether there was such a group. */
    public static Command deleteGroup(String group, boolean withProgress, Outcome<Boolean> outcome) {
        return new StateCommand<>(
                true,
                d -> {
                    var deleted = d.state().groups().decideDelete(group);
                    deleted.ifPresent(record -> append(d, record));
                    if (withProgress) {
                        deleteProgress(d, group);
                    }
                    return deleted.isPresent();
                },
                outcome);
    }

    /**
     * Somebody who is no member says where a group goes on. It is visible at once and becomes a record within a second together
     * with others: a crash may bring at most that second's messages again. While the group takes from the queue by lease it is an
     * operator's decision, as with {@link #resetOffsets}: all leases of the queue end.
     */
    public static Command commitOffset(CommittedOffset offset, Outcome<CommittedOffset> outcome) {
        return new StateCommand<>(
                true,
                d -> {
                    checkGathered(d, offset);
                    if (d.progress().isLeased(offset)) {
                        goOnAt(d, List.of(offset));
                    } else {
                        d.progress().choose(offset);
                    }
                    return offset;
                },
                outcome);
    }

    /**
     * A member that shares the group's queues reports how far it has come: as {@link #commitOffset}, but what the group has done
     * by lease meanwhile is not taken back by a member that does not know of it.
     */
    public static Command reportOffset(CommittedOffset offset, Outcome<CommittedOffset> outcome) {
        return new StateCommand<>(
                true,
                d -> {
                    checkGathered(d, offset);
                    d.progress().report(offset);
                    return offset;
                },
                outcome);
    }

    /** An operator's decision where groups go on; durable when answered. */
    public static Command resetOffsets(List<CommittedOffset> offsets, Outcome<List<CommittedOffset>> outcome) {
        return new StateCommand<>(
                true,
                d -> {
                    offsets.forEach(offset -> checkOffset(d, offset));
                    admitOffsets(d, offsets);
                    goOnAt(d, offsets);
                    return offsets;
                },
                outcome);
    }

    private static void goOnAt(Decision decision, List<CommittedOffset> offsets) {
        decision.requireRoom(Decision.RECORDS_BYTES + (long) OFFSET_BYTES * offsets.size());
        offsets.forEach(offset -> forgetProgress(decision, offset));
        OffsetsCommitted.inParts(offsets).forEach(decision::append);
    }

    /** Reads progress; the function runs on the shard thread and must be quick. */
    public static <T> Command readProgress(Function<PendingProgress, T> reading, Outcome<T> outcome) {
        return new StateCommand<>(false, d -> reading.apply(d.progress()), outcome);
    }

    /**
     * Answers where the undecided half message lies that was stored at a position first; the position itself when there
     * is none.
     */
    public static Command locateHalfMessage(long id, Outcome<Long> outcome) {
        return new StateCommand<>(
                false,
                d -> {
                    HalfMessage half = d.state().halfMessages().get(id);
                    return half == null ? id : half.position();
                },
                outcome);
    }

    /** Counts the timers that wait; answers with their numbers by topic. */
    public static Command countTimers(Outcome<Map<String, Long>> outcome) {
        return new StateCommand<>(false, d -> d.state().timers().pendingCounts(), outcome);
    }

    /** Sets a key-value setting; answers with the value. */
    public static Command putSetting(SettingKey key, String value, Outcome<String> outcome) {
        return new StateCommand<>(
                true,
                d -> {
                    Settings settings = d.state().settings();
                    String problem = settings.problem(key, value);
                    if (problem != null) {
                        throw new RefusedException(Refusal.BUSY, problem);
                    }
                    if (key.namespace().startsWith(OWN_NAMESPACE_PREFIX)) {
                        d.requireHeadroom(MemoryUse.METADATA, settings.growthBytes(key, value));
                    } else {
                        d.requireMemory(MemoryUse.METADATA, settings.growthBytes(key, value));
                    }
                    settings.decidePut(key, value).ifPresent(record -> append(d, record));
                    return value;
                },
                outcome);
    }

    /** Takes a key-value setting away; answers whether it was set. */
    public static Command deleteSetting(SettingKey key, Outcome<Boolean> outcome) {
        return new StateCommand<>(
                true,
                d -> {
                    var deleted = d.state().settings().decideDelete(key);
                    deleted.ifPresent(record -> append(d, record));
                    return deleted.isPresent();
                },
                outcome);
    }

    private static Topic putTopic(Decision decision, TopicConfig config) {
        Topic known = decision.state().topics().get(config.name());
        refuse(Attributes.problem(
                config, known == null ? Map.of() : known.config().attributes()));
        requireMemory(decision, config);
        decision.state().topics().decidePut(config).ifPresent(record -> append(decision, record));
        return Objects.requireNonNull(decision.state().topics().get(config.name()));
    }

    /**
     * Admits the creation or change of a topic. Retry and dead-letter topics of existing groups may use the headroom.
     *
     * @throws RefusedException when it does not fit into the memory budget
     */
    public static void requireMemory(Decision decision, TopicConfig config) {
        String name = config.name();
        Topic known = decision.state().topics().get(name);
        int queueCount = Math.max(config.queueCount(), known == null ? 0 : known.queueCount());
        long bytes = HeapBytes.ofTopic(config, queueCount) - HeapBytes.of(known);
        String group = Names.isRetryTopic(name)
                ? Names.groupOfRetryTopic(name)
                : Names.isDeadLetterTopic(name) ? name.substring(Names.DEAD_LETTER_PREFIX.length()) : "";
        requireMemory(decision, group, bytes);
        String problem = decision.memory().partitionsProblem(queueCount - (known == null ? 0 : known.queueCount()));
        if (problem != null && decision.state().groups().get(group) == null) {
            throw new RefusedException(Refusal.BUSY, problem);
        }
    }

    private static void requireMemory(Decision decision, String group, long bytes) {
        if (decision.state().groups().get(group) == null) {
            decision.requireMemory(MemoryUse.METADATA, bytes);
        } else {
            decision.requireHeadroom(MemoryUse.METADATA, bytes);
        }
    }

    /** @param earlierBytes what the offsets before it in the same command need; @return the same including this one */
    private static long admitOffset(Decision decision, CommittedOffset offset, long earlierBytes) {
        long bytes = decision.state().progress().growthBytes(offset.group(), offset.topic(), offset.queueId());
        if (bytes > 0) {
            requireMemory(decision, offset.group(), earlierBytes + bytes);
        }
        return earlierBytes + bytes;
    }

    /** A group's offsets in one topic are one array, so only the highest partition of each counts. */
    private static void admitOffsets(Decision decision, List<CommittedOffset> offsets) {
        Map<List<String>, CommittedOffset> highest = new HashMap<>();
        for (CommittedOffset offset : offsets) {
            highest.merge(List.of(offset.group(), offset.topic()), offset, (a, b) -> a.queueId() > b.queueId() ? a : b);
        }
        long bytes = 0;
        for (CommittedOffset offset : highest.values()) {
            bytes = admitOffset(decision, offset, bytes);
        }
    }

    private static GroupConfig putGroup(Decision decision, GroupConfig config) {
        GroupConfig known = decision.state().groups().get(config.name());
        refuse(Attributes.problem(config, known == null ? Map.of() : known.attributes()));
        decision.requireMemory(MemoryUse.METADATA, HeapBytes.of(config) - HeapBytes.of(known));
        decision.state().groups().decidePut(config).ifPresent(record -> append(decision, record));
        return config;
    }

    private static void refuse(@Nullable String problem) {
        if (problem != null) {
            throw new RefusedException(Refusal.ILLEGAL, problem);
        }
    }

    private static void deleteProgress(Decision decision, String group) {
        decision.state().progress().decideDelete(group, "").ifPresent(record -> append(decision, record));
        decision.progress().forgetGroup(group);
    }

    private static void append(Decision decision, ControlRecord record) {
        decision.requireRoom(Decision.RECORDS_BYTES);
        decision.append(record);
    }

    private static void forgetProgress(Decision decision, CommittedOffset offset) {
        decision.progress().forget(offset);
        if (decision.progress().hasLeases(offset)) {
            decision.append(new LeasesForgotten(offset.group(), offset.topic(), offset.queueId()));
        }
    }

    /** What was gathered cannot become a record on a full disk: there is a limit to that. */
    private static void checkGathered(Decision decision, CommittedOffset offset) {
        checkOffset(decision, offset);
        long unused = admitOffset(decision, offset, 0);
        if (decision.progress().isFull()) {
            decision.requireRoom(Decision.RECORDS_BYTES);
        }
    }

    private static void checkOffset(Decision decision, CommittedOffset offset) {
        Topic topic = decision.state().topics().get(offset.topic());
        if (topic == null) {
            throw new RefusedException(
                    Refusal.UNKNOWN_TOPIC, "topic: " + offset.topic() + " (expected: one that exists)");
        }
        if (!topic.hasQueue(offset.queueId())) {
            throw new RefusedException(
                    Refusal.ILLEGAL,
                    "queueId: " + offset.queueId() + " (expected: 0.." + (topic.queueCount() - 1) + " of "
                            + offset.topic() + ")");
        }
        if (offset.offset() < 0) {
            throw new RefusedException(Refusal.ILLEGAL, "offset: " + offset.offset() + " (expected: 0 or more)");
        }
    }
}
