package io.ternmq.shard.state;

import io.ternmq.shard.claim.AcknowledgedOffsets;
import io.ternmq.shard.claim.QueueClaim;
import io.ternmq.shard.claim.QueueClaims;
import io.ternmq.shard.record.CommittedOffset;
import io.ternmq.shard.record.OffsetsCommitted;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * Consumer offsets as readers see them: the persisted offsets overlaid with commits not yet written. Commits are
 * frequent, so they are buffered here and written in batches. The buffer is lost in a crash, which causes a few
 * redeliveries. Shard thread only.
 */
public final class PendingProgress {
    /** Pending commits for this many queues trigger an immediate write. */
    public static final int COUNT_MAX = 10_000;

    /** The approximate number of groups copied per page. */
    private static final int GROUPS_PER_PAGE = 300;

    /** More than the encoded size of one offset without its names. */
    private static final int ROW_BYTES = 128;

    /** Keeps one write within the size limit of a command, however long the names are. */
    private static final int DRAINED_BYTES_MAX = 4 << 20;

    private record Key(String group, String topic, int queueId) {
        int rowBytes() {
            return ROW_BYTES + group.length() + topic.length();
        }
    }

    private final Progress committed;
    private final Map<Key, Long> pending = new HashMap<>();
    private boolean isFlushRequested;
    private final Map<Key, LeasedQueue> leased = new HashMap<>();
    private final Map<Key, Long> growthByTopic = new HashMap<>();
    private final QueueClaims claims;
    private final FirstReads firstReads = new FirstReads();
    private final PendingSubscriptions subscriptions = new PendingSubscriptions();
    private long growthBytes;

    /**
     * @param committed the persisted offsets
     * @param claims queue ownership, which determines whose commits count
     */
    public PendingProgress(Progress committed, QueueClaims claims) {
        this.committed = committed;
        this.claims = claims;
    }

    /** Thread-safe. */
    public FirstReads firstReads() {
        return firstReads;
    }

    /** Thread-safe. */
    public PendingSubscriptions subscriptions() {
        return subscriptions;
    }

    /** Returns the next offset that the group will consume, or {@link Progress#NONE}. */
    public long get(String group, String topic, int queueId) {
        Long offset = pending.get(new Key(group, topic, queueId));
        return offset == null ? committed.get(group, topic, queueId) : offset;
    }

    /**
     * One page of consumer offsets.
     *
     * @param groups offsets by group, topic and queue; {@link Progress#NONE} where there is none
     * @param next the next part to read; {@link Progress#PARTS} after the last
     */
    public record Page(Map<String, Map<String, long[]>> groups, int next) {}

    /**
     * Copies one page of offsets, because all groups may be too many for one command.
     *
     * @param part the first part, 0 to {@link Progress#PARTS}-1
     */
    public Page page(int part) {
        Map<String, Map<String, long[]>> all = new HashMap<>();
        int next = part;
        do {
            all.putAll(committed.part(next++));
        } while (next < Progress.PARTS && all.size() < GROUPS_PER_PAGE);
        int end = next;
        pending.forEach((key, offset) -> {
            int partOfGroup = StateBuckets.of(key.group);
            if (partOfGroup >= part && partOfGroup < end) {
                Map<String, long[]> topics = all.computeIfAbsent(key.group, name -> new HashMap<>());
                long[] known = topics.getOrDefault(key.topic, new long[0]);
                long[] offsets = Arrays.copyOf(known, Math.max(known.length, key.queueId + 1));
                Arrays.fill(offsets, known.length, offsets.length, Progress.NONE);
                offsets[key.queueId] = offset;
                topics.put(key.topic, offsets);
            }
        });
        return new Page(all, end);
    }

    /** Estimates how many messages of the queue were delivered to the group and not yet acknowledged. */
    public long inFlight(String group, String topic, int queueId) {
        QueueClaim claim = claims.find(group, topic, queueId);
        LeasedQueue leases = leased.get(new Key(group, topic, queueId));
        if (leases != null && (claim == null || claim.isLeased())) {
            return leases.deliveredCount();
        }
        return claim == null ? 0 : Math.max(0, claim.pulledOffset() - Math.max(0, get(group, topic, queueId)));
    }

    /** Counts the queue's messages from {@code begin} to {@code end}, exclusive, that the group has not acknowledged. */
    public long lag(String group, String topic, int queueId, long begin, long end) {
        long next = Math.max(begin, get(group, topic, queueId));
        LeasedQueue leases = leased.get(new Key(group, topic, queueId));
        return Math.max(0, end - next - (leases == null ? 0 : leases.acknowledgedFrom(next)));
    }

    /** Returns what the group has acknowledged in the queue, also out of order. */
    public AcknowledgedOffsets acknowledged(String group, String topic, int queueId) {
        LeasedQueue leases = leased.get(new Key(group, topic, queueId));
        return leases == null
                ? new AcknowledgedOffsets(get(group, topic, queueId), new long[0])
                : leases.acknowledged();
    }

    public boolean hasBuffered(String group) {
        return pending.keySet().stream().anyMatch(key -> key.group.equals(group));
    }

    public Set<String> topics(String group) {
        Set<String> topics = new HashSet<>(committed.topics(group));
        pending.keySet().stream().filter(key -> key.group.equals(group)).forEach(key -> topics.add(key.topic));
        return topics;
    }

    /** Calls the action once for each (group, topic) pair that has offsets. */
    public void forEach(BiConsumer<String, String> action) {
        committed.forEach(action);
        pending.keySet().stream()
                .map(key -> new Key(key.group, key.topic, 0))
                .distinct()
                .filter(key -> !committed.contains(key.group, key.topic))
                .forEach(key -> action.accept(key.group, key.topic));
    }

    /** Returns the groups with offsets on the topic, sorted. */
    public Set<String> groups(String topic) {
        Set<String> groups = new TreeSet<>(committed.groups(topic));
        pending.keySet().stream().filter(key -> key.topic.equals(topic)).forEach(key -> groups.add(key.group));
        return groups;
    }

    /** Buffers a commit, unless it equals the persisted offset. */
    public void commit(CommittedOffset offset) {
        Key key = new Key(offset.group(), offset.topic(), offset.queueId());
        if (committed.get(offset.group(), offset.topic(), offset.queueId()) == offset.offset()) {
            pending.remove(key);
            resetGrowthIfEmpty();
        } else if (pending.put(key, offset.offset()) == null) {
            long bytes = committed.growthBytes(offset.group(), offset.topic(), offset.queueId());
            // A group's offsets in one topic are stored in one array, so only the highest queue id determines the
            // growth.
            if (bytes > 0) {
                Key array = new Key(offset.group(), offset.topic(), 0);
                growthBytes += Math.max(0, bytes - growthByTopic.getOrDefault(array, 0L));
                growthByTopic.merge(array, bytes, Math::max);
            }
        }
    }

    /** Returns an upper bound of the heap growth from applying the pending commits. */
    public long growthBytes() {
        return growthBytes;
    }

    /**
     * Buffers a member's commit. The commit is ignored while the queue is leased, because acknowledgements then
     * determine the offset. A commit is also ignored if it is below the offset that lease consumers have reached.
     */
    public void report(CommittedOffset offset) {
        QueueClaim claim = claims.find(offset.group(), offset.topic(), offset.queueId());
        if (claim == null || claim.acceptsCommit(offset.offset())) {
            advance(offset);
        }
    }

    /** Returns whether lease consumers own the queue, so that their acknowledgements determine the offset. */
    public boolean isLeased(CommittedOffset offset) {
        QueueClaim claim = claims.find(offset.group(), offset.topic(), offset.queueId());
        return claim != null && claim.isLeased() && hasLeases(offset);
    }

    /** Buffers an explicitly chosen offset. Ignored while the queue is leased. */
    public void seek(CommittedOffset offset) {
        QueueClaim claim = claims.find(offset.group(), offset.topic(), offset.queueId());
        if (claim == null || !claim.isLeased()) {
            if (claim != null) {
                claim.clearAcknowledged();
            }
            advance(offset);
        }
    }

    private void advance(CommittedOffset offset) {
        LeasedQueue leases = leased.get(new Key(offset.group(), offset.topic(), offset.queueId()));
        if (leases == null) {
            commit(offset);
        } else {
            leases.advanceTo(offset.offset());
        }
    }

    /** Makes the given leases determine the group's offset in the queue. */
    public void lease(String group, String topic, int queueId, LeasedQueue leases) {
        leased.put(new Key(group, topic, queueId), leases);
    }

    public void endLease(String group, String topic, int queueId) {
        leased.remove(new Key(group, topic, queueId));
    }

    /** Returns whether leases determine the group's offset in the queue. */
    public boolean hasLeases(CommittedOffset offset) {
        return leased.containsKey(new Key(offset.group(), offset.topic(), offset.queueId()));
    }

    public boolean isEmpty() {
        return pending.isEmpty();
    }

    public boolean isFull() {
        return pending.size() >= COUNT_MAX;
    }

    public void requestFlush() {
        isFlushRequested = true;
    }

    public boolean takeFlushRequest() {
        boolean requested = isFlushRequested;
        isFlushRequested = false;
        return requested;
    }

    /** Returns the maximum size of the records for the buffered commits. */
    public long recordBytes() {
        return ROW_BYTES + pending.keySet().stream().mapToLong(Key::rowBytes).sum();
    }

    /** Removes as many buffered commits as one command can write, and returns them as records. */
    public List<OffsetsCommitted> drain() {
        List<CommittedOffset> rows = new ArrayList<>(pending.size());
        long bytes = 0;
        for (var entries = pending.entrySet().iterator(); entries.hasNext() && bytes < DRAINED_BYTES_MAX; ) {
            Map.Entry<Key, Long> entry = entries.next();
            Key key = entry.getKey();
            rows.add(new CommittedOffset(key.group, key.topic, key.queueId, entry.getValue()));
            bytes += key.rowBytes();
            entries.remove();
        }
        resetGrowthIfEmpty();
        return OffsetsCommitted.inParts(rows);
    }

    /** Drops the queue's buffered commit after an offset reset. */
    public void discard(CommittedOffset offset) {
        pending.remove(new Key(offset.group(), offset.topic(), offset.queueId()));
        resetGrowthIfEmpty();
        QueueClaim claim = claims.find(offset.group(), offset.topic(), offset.queueId());
        if (claim != null) {
            claim.clearAcknowledged();
        }
    }

    public void discardGroup(String group) {
        subscriptions.removeGroup(group);
        discard(key -> key.group.equals(group));
    }

    public void discard(String group, String topic) {
        subscriptions.remove(group, topic);
        discard(key -> key.group.equals(group) && key.topic.equals(topic));
    }

    public void discardTopic(String topic) {
        discard(key -> key.topic.equals(topic));
    }

    private void discard(Predicate<Key> condition) {
        pending.keySet().removeIf(condition);
        resetGrowthIfEmpty();
    }

    private void resetGrowthIfEmpty() {
        if (growthBytes > 0 && pending.isEmpty()) {
            growthBytes = 0;
            growthByTopic.clear();
        }
    }
}
