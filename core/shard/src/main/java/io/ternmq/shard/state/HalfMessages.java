package io.ternmq.shard.state;

import io.ternmq.shard.record.HalfCarried;
import io.ternmq.shard.record.HalfCheck;
import io.ternmq.shard.record.HalfChecked;
import io.ternmq.shard.record.HalfDecided;
import io.ternmq.shard.record.HalfMessage;
import io.ternmq.shard.record.HalfMessageChange;
import io.ternmq.shard.record.HalfPrepared;
import io.ternmq.shard.record.RecordInput;
import io.ternmq.shard.record.RecordOutput;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.LongArrayList;
import org.agrona.collections.LongHashSet;
import org.jspecify.annotations.Nullable;

/** The pending half messages, by id and by next check time, plus recent transaction outcomes. Shard thread only. */
public final class HalfMessages {
    /** Returned by {@link #nextCheckMs} when nothing is pending. */
    public static final long NEVER = Long.MAX_VALUE;

    private final List<Long2ObjectHashMap<HalfMessage>> buckets = Stream.generate(Long2ObjectHashMap<HalfMessage>::new)
            .limit(StateBuckets.COUNT)
            .toList();
    private final List<RecentTransactionOutcomes> decided = Stream.generate(RecentTransactionOutcomes::new)
            .limit(StateBuckets.COUNT)
            .toList();
    private final TreeSet<HalfMessage> byNextCheck =
            new TreeSet<>(Comparator.comparingLong(HalfMessage::nextCheckMs).thenComparingLong(HalfMessage::id));
    private final Map<String, ProducerGroup> groups = new HashMap<>();

    /** A group's half messages share this instance of its name. */
    private static final class ProducerGroup {
        final String name;
        int count;

        ProducerGroup(String name) {
            this.name = name;
        }
    }

    public @Nullable HalfMessage get(long id) {
        return bucket(id).get(id);
    }

    /**
     * Returns a transaction's outcome. Returns null if the transaction is pending, if it never existed, or if
     * {@link RecentTransactionOutcomes#COUNT_MAX} other transactions in the same state bucket have ended after it.
     */
    public HalfDecided.@Nullable Fate outcome(long id) {
        return decided.get(StateBuckets.of(id)).get(id);
    }

    public int count() {
        return byNextCheck.size();
    }

    public int count(String producerGroup) {
        ProducerGroup group = groups.get(producerGroup);
        return group == null ? 0 : group.count;
    }

    /** Returns when the next check is due, in epoch milliseconds, or {@link #NEVER}. */
    public long nextCheckMs() {
        return byNextCheck.isEmpty() ? NEVER : byNextCheck.first().nextCheckMs();
    }

    /** Returns up to {@code countMax} half messages due for a check, most overdue first. */
    public List<HalfMessage> due(long nowMs, int countMax) {
        List<HalfMessage> due = new ArrayList<>();
        for (HalfMessage half : byNextCheck) {
            if (half.nextCheckMs() > nowMs || due.size() >= countMax) {
                break;
            }
            due.add(half);
        }
        return due;
    }

    /** Returns the ids of the half messages in a range of the log. Scans all of them. */
    public LongArrayList idsIn(long begin, long end) {
        return ids(half -> half.position() >= begin && half.position() < end);
    }

    public LongHashSet positions() {
        var positions = new LongHashSet();
        byNextCheck.forEach(half -> positions.add(half.position()));
        return positions;
    }

    /** Returns the ids of the half messages that were stored before a position, even if they were moved since. */
    public LongArrayList idsFirstStoredBefore(long position) {
        return ids(half -> half.id() < position);
    }

    private LongArrayList ids(Predicate<HalfMessage> condition) {
        LongArrayList ids = new LongArrayList();
        for (HalfMessage half : byNextCheck) {
            if (condition.test(half)) {
                ids.addLong(half.id());
            }
        }
        return ids;
    }

    /**
     * @param isUnapplied given a half message's id, tests whether this change still has to be applied to that message
     */
    void apply(HalfMessageChange change, LongPredicate isUnapplied) {
        if (change instanceof HalfPrepared prepared) {
            if (isUnapplied.test(prepared.message().id())) {
                put(withSharedName(prepared.message()));
            }
        } else if (change instanceof HalfChecked checked) {
            checked.checks().stream().filter(row -> isUnapplied.test(row.id())).forEach(this::apply);
        } else if (change instanceof HalfCarried carried) {
            HalfMessage half = get(carried.id());
            if (half != null && isUnapplied.test(carried.id())) {
                put(half.movedTo(carried.position()));
            }
        } else if (change instanceof HalfDecided decision && isUnapplied.test(decision.id())) {
            remove(decision.id());
            decided.get(StateBuckets.of(decision.id())).add(decision);
        }
    }

    void write(int bucket, RecordOutput out) {
        out.intValue(buckets.get(bucket).size());
        buckets.get(bucket).values().forEach(half -> new HalfPrepared(half).encode(out));
        decided.get(bucket).write(out);
    }

    void restore(int bucket, RecordInput in) {
        int count = in.count(1);
        for (int i = 0; i < count; i++) {
            put(withSharedName(HalfPrepared.decode(in).message()));
        }
        if (!in.isAtEnd()) { // version 0.1 checkpoints end here
            decided.get(bucket).restore(in);
        }
    }

    private void apply(HalfCheck row) {
        HalfMessage half = get(row.id());
        if (half != null) {
            put(half.checked(row.checks(), row.nextCheckMs()));
        }
    }

    private void put(HalfMessage half) {
        HalfMessage old = bucket(half.id()).put(half.id(), half);
        groups.computeIfAbsent(half.producerGroup(), ProducerGroup::new).count++;
        if (old != null) {
            forget(old);
        }
        byNextCheck.add(half);
    }

    private void remove(long id) {
        HalfMessage old = bucket(id).remove(id);
        if (old != null) {
            forget(old);
        }
    }

    private void forget(HalfMessage old) {
        byNextCheck.remove(old);
        groups.computeIfPresent(old.producerGroup(), (name, group) -> --group.count == 0 ? null : group);
    }

    private HalfMessage withSharedName(HalfMessage half) {
        ProducerGroup known = groups.get(half.producerGroup());
        return known == null
                ? half
                : new HalfMessage(
                        half.id(), half.offset(), half.position(), known.name, half.checks(), half.nextCheckMs());
    }

    private Long2ObjectHashMap<HalfMessage> bucket(long id) {
        return buckets.get(StateBuckets.of(id));
    }
}
