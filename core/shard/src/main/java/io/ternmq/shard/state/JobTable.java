package io.ternmq.shard.state;

import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.send.JobOutcome;
import io.ternmq.shard.record.JobDecided;
import io.ternmq.shard.record.JobIdForgotten;
import io.ternmq.shard.record.JobPlaced;
import io.ternmq.shard.record.JobRecord;
import io.ternmq.shard.record.MessageId;
import io.ternmq.shard.record.RecordInput;
import io.ternmq.shard.record.RecordOutput;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The index of keyed jobs: where the timer of each job key is, and the outcomes of recent requests. Entries are divided
 * by their hash into the slices of a checkpoint, so that one large topic does not make one large slice. Shard thread
 * only.
 */
public final class JobTable {
    /** The heap size of an entry: its record, up to two hashes, and its node and share of a hash table. */
    public static final int ENTRY_BYTES = 160;

    static final int SLICE_COUNT = StateBuckets.COUNT;

    /** The heap size of an empty {@link Part} with a long topic name. */
    private static final int PART_BYTES = 512;

    /** Precedes a job with a message id in a checkpoint. The other entries begin with the byte 0 or 1. */
    private static final int WITH_MESSAGE_ID = -1;

    private final List<Map<String, Part>> slices = StateBuckets.maps();
    private final long[] stamps = new long[SLICE_COUNT];
    private final Map<String, Integer> counts = new HashMap<>();
    private int count;
    private int partCount;
    private int searchedSlice;

    /**
     * One topic's entries in one slice.
     *
     * @param topic the one instance of the name that the entries share
     * @param outcomes oldest first
     */
    private record Part(String topic, Map<MessageId, JobPlaced> jobs, Map<MessageId, JobDecided> outcomes) {
        int size() {
            return jobs.size() + outcomes.size();
        }
    }

    /** Returns the job with this key, which may be due already; null if there is none. */
    public @Nullable JobPlaced job(String topic, MessageId key) {
        Part part = slices.get(sliceOf(key)).get(topic);
        return part == null ? null : part.jobs.get(key);
    }

    /** Returns the job whose timer this is; null for any other timer. */
    public @Nullable JobPlaced jobOf(MessageRecord timer, int slot, long offset) {
        String key = count == 0 ? null : timer.property(PropertyNames.JOB_KEY);
        if (key == null) {
            return null;
        }
        String topic = Objects.requireNonNullElse(timer.property(PropertyNames.REAL_TOPIC), "");
        JobPlaced job = job(topic, MessageId.of(topic, key));
        return job != null && job.slot() == slot && job.offset() == offset ? job : null;
    }

    /** Returns the outcome that is kept under the hash of a request or of a message id, or null. */
    public @Nullable JobOutcome outcome(String topic, MessageId request, long nowMs) {
        Part part = slices.get(sliceOf(request)).get(topic);
        JobDecided decided = part == null ? null : part.outcomes.get(request);
        return decided == null || decided.untilMs() < nowMs ? null : decided.outcome();
    }

    /** Returns the number of jobs and outcomes. */
    public int count() {
        return count;
    }

    public int count(String topic) {
        return counts.getOrDefault(topic, 0);
    }

    long heapBytes() {
        return (long) ENTRY_BYTES * count + (long) PART_BYTES * partCount;
    }

    /** Drops expired outcomes. That needs no record, because {@link #outcome} ignores them anyway. */
    @SuppressWarnings("ReferenceEquality") // the same instance is meant
    public void expire(long nowMs) {
        // Some outcomes are kept longer than those behind them, so the slices take turns at being searched whole.
        searchedSlice = (searchedSlice + 1) % SLICE_COUNT;
        for (Map<String, Part> slice : slices) {
            for (Part part : List.copyOf(slice.values())) {
                int sizeBefore = part.size();
                Iterator<JobDecided> oldest = part.outcomes.values().iterator();
                while (oldest.hasNext()) {
                    if (oldest.next().untilMs() < nowMs) {
                        oldest.remove();
                    } else if (slice != slices.get(searchedSlice)) {
                        break;
                    }
                }
                recount(slice, part, sizeBefore);
            }
        }
    }

    void apply(JobRecord record, long position) {
        if (position < stamps[sliceOf(record.id())]) {
            return;
        }
        Map<String, Part> slice = slices.get(sliceOf(record.id()));
        Part part = slice.computeIfAbsent(record.topic(), topic -> {
            partCount++;
            return new Part(topic, new HashMap<>(), new LinkedHashMap<>());
        });
        int sizeBefore = part.size();
        MessageId id = record.id();
        if (record instanceof JobDecided decided) {
            part.outcomes.remove(id); // a reused id moves to the end
            part.outcomes.put(id, new JobDecided(part.topic, id, decided.outcome(), decided.untilMs()));
        } else if (record instanceof JobIdForgotten) {
            part.outcomes.remove(id);
        } else {
            part.jobs.remove(id);
            if (record instanceof JobPlaced job) {
                part.jobs.put(
                        id,
                        new JobPlaced(
                                part.topic, id, job.slot(), job.offset(), job.dueMs(), job.sinceMs(), job.messageId()));
            }
        }
        recount(slice, part, sizeBefore);
    }

    void removeTopic(String topic, long position) {
        for (int slice = 0; slice < SLICE_COUNT; slice++) {
            Part part = slices.get(slice).get(topic);
            if (part != null && position >= stamps[slice]) {
                int sizeBefore = part.size();
                part.jobs.clear();
                part.outcomes.clear();
                recount(slices.get(slice), part, sizeBefore);
            }
        }
    }

    private void recount(Map<String, Part> slice, Part part, int sizeBefore) {
        int change = part.size() - sizeBefore;
        count += change;
        if (change != 0 && counts.merge(part.topic, change, Integer::sum) == 0) {
            counts.remove(part.topic);
        }
        if (part.size() == 0) {
            slice.remove(part.topic);
            partCount--;
        }
    }

    void write(int slice, RecordOutput out) {
        for (Part part : slices.get(slice).values()) {
            part.jobs
                    .values()
                    .forEach(job ->
                            job.encode(job.messageId() == null ? out.bool(true) : out.intValue(WITH_MESSAGE_ID)));
            part.outcomes.values().forEach(decided -> decided.encode(out.bool(false)));
        }
    }

    void restore(int slice, RecordInput in, long stamp) {
        stamps[slice] = stamp;
        while (!in.isAtEnd()) {
            boolean hasMessageId = in.trySkip(WITH_MESSAGE_ID);
            apply(hasMessageId || in.bool() ? JobPlaced.decode(in, hasMessageId) : JobDecided.decode(in), stamp);
        }
    }

    private static int sliceOf(MessageId id) {
        return StateBuckets.of(id.hash());
    }
}
