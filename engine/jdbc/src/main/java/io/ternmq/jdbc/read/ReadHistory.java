package io.ternmq.jdbc.read;

import io.ternmq.jdbc.message.MessageRow;
import io.ternmq.jdbc.topic.JdbcPartition;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Samples of the messages that a reader has seen in a partition. A failover can lose the end of a log and give its
 * offsets to other messages, so an offset alone does not identify a position. A log that still has a sampled message
 * also has everything that came before it. Immutable.
 *
 * @param part the partition's database id
 * @param samples in offset order; the older ones are further apart
 */
public record ReadHistory(int part, List<Sample> samples) {

    public static final ReadHistory NONE = new ReadHistory(0, List.of());

    private static final int SAMPLES_MAX = 32;

    /** A message, told apart from a later one at the same offset by its times. */
    public record Sample(long pos, long sentMs, long storedMs) {}

    public ReadHistory after(JdbcPartition partition, MessageRow row) {
        return after(partition, new Sample(row.pos(), row.sentMs(), row.storedMs()));
    }

    ReadHistory after(JdbcPartition partition, Sample sample) {
        if (reaches(sample.pos())) {
            return this;
        }
        boolean isFull = samples.size() == SAMPLES_MAX;
        List<Sample> kept = new ArrayList<>();
        for (int i = 0; i < samples.size(); i++) {
            if (!isFull || i % 2 == 0 || i >= SAMPLES_MAX / 2) {
                kept.add(samples.get(i));
            }
        }
        kept.add(sample);
        return new ReadHistory(partition.id(), List.copyOf(kept));
    }

    boolean reaches(long pos) {
        Sample last = last();
        return last != null && last.pos() >= pos;
    }

    @Nullable
    Sample last() {
        return samples.isEmpty() ? null : samples.get(samples.size() - 1);
    }
}
