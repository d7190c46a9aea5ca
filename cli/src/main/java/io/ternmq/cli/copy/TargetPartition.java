package io.ternmq.cli.copy;

import io.ternmq.Partition;
import io.ternmq.engine.ReadResponse;
import io.ternmq.engine.StoredMessage;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The content of a target partition, as read back from the target. Sends are never assumed to have succeeded. */
final class TargetPartition {
    /** The offset index has one entry per this many messages. */
    private static final int INDEX_INTERVAL = 2_048;

    private final CopyEndpoint target;
    private final Partition partition;
    private final Map<String, Part> parts = new HashMap<>();
    private final long begin;
    private long end;

    /** The messages from one source partition, which are in their original order. */
    static final class Part {
        /** Target offsets by source offset. */
        private final NavigableMap<Long, Long> index = new TreeMap<>();

        private long seen;
        long lastOffset = -1;
        long lastFingerprint;
        /** This count and {@link #checksums} cover only the messages that the source still retains. */
        long count;

        long checksums;
    }

    interface Origins {
        /**
         * Checks a message in the target, and throws if it does not belong there. Returns the first retained offset of
         * its source partition; empty if the message was not copied from a partition.
         */
        OptionalLong check(Partition partition, StoredMessage message, @Nullable CopyMark mark);
    }

    TargetPartition(CopyEndpoint target, Partition partition) {
        this.target = target;
        this.partition = partition;
        this.begin = target.range(partition).begin();
        this.end = begin;
    }

    Part part(Partition source) {
        return part(source.toString());
    }

    private Part part(String source) {
        return parts.computeIfAbsent(source, name -> new Part());
    }

    /** Reads the messages that were stored since the last call. */
    void readBack(Origins origins) {
        end = target.readFrom(partition, end, message -> {
            CopyMark mark = CopyMark.of(message);
            OptionalLong retainedFrom = origins.check(partition, message, mark);
            if (mark != null && retainedFrom.isPresent()) {
                add(message, mark, retainedFrom.getAsLong());
            }
            end = message.offset() + 1; // saves the progress, in case the next read fails
        });
    }

    private void add(StoredMessage message, CopyMark mark, long retainedFrom) {
        Part part = part(mark.source());
        var content = MessageContent.of(message);
        if (mark.position() >= retainedFrom) {
            part.count++;
            part.checksums += content.checksum(mark.position(), partition);
        }
        if (mark.position() > part.lastOffset) {
            part.lastOffset = mark.position();
            part.lastFingerprint = content.fingerprint();
            if (part.seen++ % INDEX_INTERVAL == 0) {
                part.index.put(mark.position(), message.offset());
            }
        }
    }

    /** Reads the partition again, and returns the sum of the checksums of the selected copies. */
    long checksums(Predicate<CopyMark> isSelected) {
        long[] sum = {0};
        long _ = target.readFrom(partition, begin, message -> {
            CopyMark mark = CopyMark.of(message);
            if (mark != null && isSelected.test(mark)) {
                sum[0] += MessageContent.of(message).checksum(mark.position(), partition);
            }
        });
        return sum[0];
    }

    /** Returns how many messages the target's retention has deleted during this run. */
    long expired() {
        return target.range(partition).begin() - begin;
    }

    long end() {
        return end;
    }

    /**
     * Returns the target offset of the first copied message at or after the source offset. Returns the end offset if
     * there is no such message.
     */
    long offsetOf(Partition source, long sourceOffset) {
        Part part = part(source);
        if (part.index.isEmpty() || sourceOffset > part.lastOffset) {
            return end;
        }
        long offset = Objects.requireNonNullElse(part.index.floorEntry(sourceOffset), part.index.firstEntry())
                .getValue();
        while (offset < end) {
            ReadResponse response = target.read(partition, offset);
            for (StoredMessage message : response.messages()) {
                CopyMark mark = CopyMark.of(message);
                if (mark != null && mark.source().equals(source.toString()) && mark.position() >= sourceOffset) {
                    return message.offset();
                }
            }
            offset = response.nextOffset();
        }
        return end;
    }
}
