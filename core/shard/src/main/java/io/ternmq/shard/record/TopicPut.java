package io.ternmq.shard.record;

import io.ternmq.protocol.partition.Fences;
import io.ternmq.shard.catalog.Partitioning;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.catalog.TopicPart;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Creates or updates a topic.
 *
 * @param queueNos all its {@link Topic#reservedQueueNos}, including new ones
 * @param part null in the form of version 0.1
 */
@SuppressWarnings("ArrayRecordComponent") // written once, read by apply; never compared
public record TopicPut(
        TopicConfig config, int[] queueNos, @Nullable TopicPart part) implements ControlRecord {
    static final int KIND = 1;
    static final int KIND_WITH_PART = 34;

    /** Precedes the part, in place of the name's length, because a checkpoint lists topics without their kinds. */
    private static final int PART_MARKER = -KIND_WITH_PART;

    public TopicPut(TopicConfig config, int[] queueNos) {
        this(config, queueNos, null);
    }

    public static TopicPut of(Topic topic) {
        return new TopicPut(topic.config(), topic.reservedQueueNos(), topic.isTranslated() ? null : topic.part());
    }

    @Override
    public int kind() {
        return part == null ? KIND : KIND_WITH_PART;
    }

    @Override
    public void encode(RecordOutput out) {
        if (part != null) {
            encode(part, out.intValue(PART_MARKER));
        }
        out.string(config.name())
                .intValue(config.readQueues())
                .intValue(config.writeQueues())
                .intValue(config.permission())
                .bool(config.ordered())
                .strings(config.attributes())
                .ints(queueNos);
    }

    private static void encode(TopicPart part, RecordOutput out) {
        Partitioning.EncodedPartitioning shared = part.partitioning().encode();
        out.intValue(shared.id()).ints(shared.map()).bool(shared.isUnified()).bool(shared.spreadsCompactedKeys());
        out.intValue(part.shard()).intValue(part.queueCount()).bool(part.hasUnifiedQueues());
        out.intValue(part.fences().all().size());
        for (Fences.Fence fence : part.fences().all()) {
            out.intValue(fence.epoch()).intValue(fence.ends().size());
            fence.ends().forEach(out::longValue);
        }
    }

    private static TopicPart decodePart(RecordInput in) {
        var shared = new Partitioning.EncodedPartitioning(in.intValue(), in.ints(), in.bool(), in.bool());
        return new TopicPart(shared.decode(), in.intValue(), in.intValue(), in.bool(), decodeFences(in));
    }

    private static Fences decodeFences(RecordInput in) {
        List<Fences.Fence> all = new ArrayList<>();
        for (int left = in.count(2 * Integer.BYTES); left > 0; left--) {
            all.add(new Fences.Fence(
                    in.intValue(),
                    Stream.generate(in::longValue).limit(in.count(Long.BYTES)).toList()));
        }
        return all.isEmpty() ? Fences.NONE : new Fences(all);
    }

    public int encodedBytes() {
        var out = new RecordOutput();
        encode(out);
        return out.length();
    }

    public static TopicPut decode(RecordInput in) {
        TopicPart part = in.trySkip(PART_MARKER) ? decodePart(in) : null;
        TopicConfig config =
                new TopicConfig(in.string(), in.intValue(), in.intValue(), in.intValue(), in.bool(), in.strings());
        return new TopicPut(config, in.ints(), part);
    }

    @Override
    public String toString() {
        return "TopicPut[config=" + config + ", queueNos=" + QueueNumbers.show(queueNos)
                + (part == null ? "" : ", part=" + part) + "]";
    }
}
