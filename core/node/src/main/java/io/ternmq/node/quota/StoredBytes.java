package io.ternmq.node.quota;

import io.ternmq.admin.Quota;
import io.ternmq.admin.problem.Limit;
import io.ternmq.broker.admin.Topics.TopicExtent;
import io.ternmq.protocol.access.Quotas;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.protocol.state.StateType;
import io.ternmq.shard.Shard;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.Outcome;
import io.ternmq.shard.command.StateCommand;
import io.ternmq.shard.state.StateWrite;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The stored bytes of the users who have a quota on them, by topic. The metadata shard's leader keeps them in memory,
 * and saves them in its state table from time to time. Thread-safe.
 */
final class StoredBytes {
    /** By user and topic. */
    static final StateType<SavedShare> ROWS = StateType.of(StateKind.USER_STORED_BYTES, SavedShare.class);

    /** The heap estimate of an entry with all its spans. */
    private static final int ENTRY_BYTES = 1_024;

    /** An entry is saved after this long, or once it has grown by a hundredth of the quota. A crash loses the rest. */
    private static final long UNSAVED_MS_MAX = 30_000;

    private static final int UNSAVED_SHARES = 100;
    private static final int SAVED_ROWS_MAX = 1_000;

    /** Longer than any delay level, whose messages a shard does not count by topic. */
    private static final long QUIET_MS = TimeUnit.HOURS.toMillis(3);

    private static final long CHECK_PERIOD_MS = 60_000;

    /** Each shard has its own retry, dead-letter and system topics, so the metadata shard knows no id for them. */
    private static final int UNSHARDED_TOPIC_ID = -1;

    private final Shard shard;
    private final Map<String, Map<String, Entry>> byUser = new HashMap<>();

    /**
     * @param topicId tells the topic from a deleted one of the same name
     * @param bytes the result of the last measurement, which counts until a new leader has made its own
     * @param waitingBytes of the delayed and half messages that are not in the topic yet
     */
    record SavedShare(int topicId, StoredShare share, long bytes, long waitingBytes) {}

    private static final class Entry {
        SavedShare current;
        /** Reported before the measurement that is running, which is therefore sure to see their messages. */
        long measuringBytes;

        long reportedBytes;
        long measuredEnd;
        long unsavedBytes;
        long savedMs;
        long nextCheckMs;
        boolean isChecking;

        Entry(SavedShare current, long savedMs) {
            this.current = current;
            this.savedMs = savedMs;
            this.nextCheckMs = savedMs + QUIET_MS;
        }

        long bytes() {
            return current.bytes + current.waitingBytes + measuringBytes + reportedBytes;
        }
    }

    StoredBytes(Shard shard) {
        this.shard = shard;
        shard.catalog().table().all(ROWS).forEach((key, saved) -> {
            shard.memory().charge(MemoryUse.METADATA, ENTRY_BYTES);
            topicsOf(key.name(0)).put(key.name(1), new Entry(saved, shard.timeMs()));
        });
    }

    private Map<String, Entry> topicsOf(String user) {
        return byUser.computeIfAbsent(user, absent -> new HashMap<>());
    }

    synchronized void add(String user, String topicName, long bytes) {
        Entry entry = entry(user, topicName);
        if (entry != null) {
            entry.reportedBytes += bytes;
        }
    }

    /** @param bytes negative for messages that have stopped waiting */
    synchronized void addWaiting(String user, String topicName, long bytes) {
        Entry entry = entry(user, topicName);
        if (entry != null) {
            SavedShare was = entry.current;
            entry.current = new SavedShare(was.topicId, was.share, was.bytes, Math.max(0, was.waitingBytes + bytes));
            entry.unsavedBytes += Math.abs(bytes);
            entry.nextCheckMs = shard.timeMs() + QUIET_MS;
            entry.isChecking = false;
        }
    }

    /** Returns null if the topic was deleted. */
    private @Nullable Integer topicId(String name) {
        if (!Names.isShardedTopic(name)) {
            return UNSHARDED_TOPIC_ID;
        }
        Topic topic = shard.catalog().topic(name);
        return topic == null ? null : topic.id();
    }

    private @Nullable Entry entry(String user, String topicName) {
        Integer topicId = topicId(topicName);
        Entry entry = byUser.getOrDefault(user, Map.of()).get(topicName);
        if (topicId != null && entry == null) {
            if (!shard.memory().hasCapacity(MemoryUse.METADATA, ENTRY_BYTES)) {
                var _ = shard.memory().reportRejection(MemoryUse.METADATA, user);
                return null;
            }
            shard.memory().charge(MemoryUse.METADATA, ENTRY_BYTES);
            entry = new Entry(new SavedShare(topicId, StoredShare.EMPTY, 0, 0), shard.timeMs());
            topicsOf(user).put(topicName, entry);
        } else if (topicId != null && entry != null) {
            forgetDeleted(entry, topicId);
        }
        return entry;
    }

    private static void forgetDeleted(Entry entry, int topicId) {
        if (entry.current.topicId != topicId) {
            entry.unsavedBytes += entry.current.bytes + entry.current.waitingBytes;
            entry.current = new SavedShare(topicId, StoredShare.EMPTY, 0, 0);
            entry.measuredEnd = 0;
        }
    }

    synchronized long of(String user) {
        return byUser.getOrDefault(user, Map.of()).values().stream()
                .mapToLong(Entry::bytes)
                .sum();
    }

    /** Returns the part of a user's bytes that is in retry and dead-letter topics. */
    synchronized long sentBack(String user) {
        return byUser.getOrDefault(user, Map.of()).entrySet().stream()
                .filter(topic -> Names.isGroupTopic(topic.getKey()))
                .mapToLong(topic -> topic.getValue().bytes())
                .sum();
    }

    /** Returns the bytes by user. */
    synchronized Map<String, Long> totals() {
        return byUser.keySet().stream().collect(Collectors.toMap(user -> user, this::of));
    }

    /** Returns the use of each user that has a quota on stored bytes. */
    Map<String, Limit.Use> uses() {
        Map<String, Limit.Use> uses = new HashMap<>();
        totals().forEach((user, bytes) -> uses.put(user, new Limit.Use(bytes, bytesMax(user))));
        uses.values().removeIf(use -> use.max() == 0);
        return uses;
    }

    /** Returns 0 if the user has no quota on stored bytes. */
    private long bytesMax(String user) {
        StateTable table = shard.catalog().table();
        Quota own = table.getOrDefault(Quotas.ROWS.key(user), Quota.NONE);
        Quota defaults = table.getOrDefault(Quotas.ROWS.key(Quota.DEFAULT_USER), Quota.NONE);
        return Objects.requireNonNullElse(own.orElse(defaults).storedBytes(), 0L);
    }

    /** Returns the topics whose extents {@link #endMeasurement} needs. */
    synchronized Set<String> beginMeasurement() {
        Set<String> topics = new HashSet<>();
        byUser.values()
                .forEach(entries -> entries.forEach((topic, entry) -> {
                    topics.add(topic);
                    entry.measuringBytes += entry.reportedBytes;
                    entry.reportedBytes = 0;
                }));
        return topics;
    }

    /**
     * Returns the topics whose waiting bytes have not changed for long. A crash can lose the report that frees such
     * bytes, so {@link #endMeasurement} drops them if no message waits.
     */
    synchronized Set<String> beginWaitingCheck() {
        Set<String> topics = new HashSet<>();
        long nowMs = shard.timeMs();
        byUser.values()
                .forEach(entries -> entries.forEach((topic, entry) -> {
                    entry.isChecking = entry.current.waitingBytes > 0 && nowMs >= entry.nextCheckMs;
                    if (entry.isChecking) {
                        entry.nextCheckMs = nowMs + CHECK_PERIOD_MS;
                        topics.add(topic);
                    }
                }));
        return topics;
    }

    /**
     * Frees what the topics no longer retain, and saves the entries that are due.
     *
     * @param extents of all shards together; a topic is missing if a shard has not told its part
     */
    synchronized void endMeasurement(Map<String, TopicExtent> extents) {
        Map<StateKey<SavedShare>, @Nullable SavedShare> changes = new HashMap<>();
        byUser.forEach((user, entries) -> {
            long bytesMax = bytesMax(user);
            entries.entrySet().removeIf(named -> {
                Entry entry = named.getValue();
                Integer topicId = bytesMax == 0 ? null : topicId(named.getKey());
                TopicExtent extent = extents.get(named.getKey());
                if (topicId != null && extent != null) {
                    Topic topic = shard.catalog().topic(named.getKey());
                    update(entry, topicId, topic != null && topic.isCompacted(), extent);
                }
                boolean isEmpty =
                        topicId == null || (entry.current.share.spans().isEmpty() && entry.bytes() == 0);
                if (changes.size() >= SAVED_ROWS_MAX) {
                    return false;
                } else if (isEmpty) {
                    changes.put(ROWS.key(user, named.getKey()), null);
                    shard.memory().release(MemoryUse.METADATA, ENTRY_BYTES);
                } else if (isDue(entry, bytesMax)) {
                    changes.put(ROWS.key(user, named.getKey()), entry.current);
                    entry.unsavedBytes = 0;
                    entry.savedMs = shard.timeMs();
                }
                return isEmpty;
            });
        });
        byUser.values().removeIf(Map::isEmpty);
        changes.entrySet()
                .removeIf(change ->
                        change.getValue() == null && !shard.catalog().table().contains(change.getKey()));
        if (!changes.isEmpty()) {
            // A write that fails is like one that a crash has lost.
            boolean _ = shard.submit(StateCommand.write(Outcome.ignored(), decision -> save(decision, changes)));
        }
    }

    private static void update(Entry entry, int topicId, boolean isCompacted, TopicExtent extent) {
        forgetDeleted(entry, topicId);
        StoredShare share = entry.current.share.trimmed(extent.begin(), extent.end());
        if (entry.measuringBytes > 0 && extent.end() > extent.begin()) {
            // A report can arrive after the measurement that has seen its messages, so the span may be a single offset.
            long from = Math.max(extent.begin(), Math.min(entry.measuredEnd, extent.end() - 1));
            share = share.plus(new StoredShare.SentSpan(from, extent.end(), entry.measuringBytes));
        }
        long bytes = share.bytesWithin(extent.begin(), extent.end());
        if (isCompacted) {
            bytes = Math.min(bytes, extent.compactedBytes());
        }
        entry.unsavedBytes += entry.measuringBytes + Math.max(0, entry.current.bytes - bytes);
        long waitingBytes = entry.isChecking && extent.isDrained() ? 0 : entry.current.waitingBytes;
        entry.unsavedBytes += entry.current.waitingBytes - waitingBytes;
        entry.current = new SavedShare(topicId, share, bytes, waitingBytes);
        entry.measuredEnd = extent.end();
        entry.measuringBytes = 0;
    }

    private boolean isDue(Entry entry, long bytesMax) {
        return entry.unsavedBytes > bytesMax / UNSAVED_SHARES
                || (entry.unsavedBytes > 0 && shard.timeMs() - entry.savedMs >= UNSAVED_MS_MAX);
    }

    private static boolean save(Decision decision, Map<StateKey<SavedShare>, @Nullable SavedShare> changes) {
        decision.requireSpace(Decision.RECORDS_BYTES + (long) changes.size() * ENTRY_BYTES);
        changes.forEach((key, share) -> {
            if (share == null) {
                decision.delete(key);
                return;
            }
            var write = new StateWrite(decision.state(), key, share);
            if (write.fitsForClient() && decision.memory().hasCapacity(MemoryUse.METADATA, write.growthBytes())) {
                decision.put(write);
            }
        });
        return true;
    }
}
