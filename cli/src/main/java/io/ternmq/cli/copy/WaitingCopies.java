package io.ternmq.cli.copy;

import io.ternmq.Partition;
import io.ternmq.engine.StoredMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the delayed messages and pending retries that the source or the target has.
 *
 * <p>Once copied, a delayed message comes due on both sides. The source's delivery of it is then recognised here, and
 * is not copied again.
 */
final class WaitingCopies {
    /** RocketMQ delivers a timer up to a second early. */
    private static final long EARLY_MS_MAX = 1_000;

    private final Map<String, List<Copy>> byId = new HashMap<>();

    record Place(Partition partition, long offset) {}

    static final class Copy {
        final String source;
        final long position;
        private final long fingerprint;
        /** Whether the source listed this message in the current cut-over round. */
        boolean isListed;

        boolean isSent;

        private long sourceChecksum;
        private long targetChecksum;

        @Nullable
        Place deliveredInSource;

        @Nullable
        Place deliveredInTarget;
        /** The message's recall handle in the target, if it was still pending there when the round started. */
        @Nullable
        String handle;

        private Copy(String source, long position, long fingerprint) {
            this.source = source;
            this.position = position;
            this.fingerprint = fingerprint;
        }

        boolean isInSource() {
            return isListed || deliveredInSource != null;
        }

        /** Returns false if the message still waits in the source, and a field of its copy differs. */
        boolean isIntact() {
            return !isListed || sourceChecksum == targetChecksum;
        }

        boolean isInTarget() {
            return handle != null || deliveredInTarget != null;
        }
    }

    /** Registers a waiting message of the source. {@link CopyMark} defines {@code source} and {@code position}. */
    Copy inSource(String source, long position, StoredMessage message) {
        Copy copy = get(source, position, message);
        if (!copy.isListed || !copy.isIntact()) { // of repeated sends, only one is copied
            copy.sourceChecksum = MessageContent.of(message).checksum();
        }
        copy.isListed = true;
        return copy;
    }

    /** Registers a copy that the target has. */
    Copy inTarget(CopyMark mark, StoredMessage message) {
        Copy copy = get(mark.source(), mark.position(), message);
        copy.targetChecksum = MessageContent.of(message).checksum();
        return copy;
    }

    private Copy get(String source, long position, StoredMessage message) {
        long fingerprint = MessageContent.of(message).fingerprint();
        List<Copy> copies = byId.computeIfAbsent(message.id(), id -> new ArrayList<>(1));
        for (Copy copy : copies) {
            if (copy.position == position && copy.fingerprint == fingerprint && copy.source.equals(source)) {
                return copy;
            }
        }
        Copy added = new Copy(source.intern(), position, fingerprint);
        copies.add(added);
        return added;
    }

    /**
     * Returns whether this source message was copied earlier, as a delayed message. If so, records where the source
     * delivered it.
     */
    boolean claim(Partition partition, StoredMessage message) {
        for (Copy copy : byId.getOrDefault(message.id(), List.of())) {
            var place = new Place(partition, message.offset());
            if (copy.source.equals(CopyMark.DELAYED + partition.topic())
                    && (copy.isSent || copy.isInTarget())
                    && (copy.deliveredInSource == null || copy.deliveredInSource.equals(place))
                    && message.storedAt().toEpochMilli() >= copy.position - EARLY_MS_MAX
                    && copy.fingerprint == MessageContent.of(message).fingerprint()) {
                copy.deliveredInSource = place;
                return true;
            }
        }
        return false;
    }

    Stream<Copy> all() {
        return byId.values().stream().flatMap(List::stream);
    }
}
