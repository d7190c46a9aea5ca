package io.ternmq.cli.copy;

import io.ternmq.InvalidRequestException;
import io.ternmq.Message;
import io.ternmq.Partition;
import io.ternmq.QueueSelector;
import io.ternmq.QueueSelectors;
import io.ternmq.admin.NameEscaping;
import java.math.BigInteger;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Maps a topic's source partitions to its target partitions.
 *
 * <p>A target partition gets messages from only one source partition, so every offset can be translated exactly. That is
 * the one of the same number, or with {@link Keep#KEYS} the one at its index in the route, modulo the source's count.
 * Source partitions are merged only in priority topics and dead-letter topics, whose queues have a fixed meaning.
 *
 * @param sources sorted
 * @param targets sorted
 * @param sameNumber the targets by source; empty unless the numbers are kept
 */
record PartitionLayout(
        List<Partition> sources, List<Partition> targets, Kind kind, Map<Partition, Partition> sameNumber) {
    private static final QueueSelector BY_KEY = QueueSelectors.byKey();

    enum Kind {
        KEYED,
        /** A partition's number is a priority. */
        PRIORITIES,
        /** The topic has one partition, which holds a group's dead letters or retries. */
        SINGLE;

        /** Returns the number of partitions that each shard of the target needs. */
        int perShard(List<Partition> sources, int shards) {
            int common = BigInteger.valueOf(sources.size())
                    .gcd(BigInteger.valueOf(shards))
                    .intValue();
            return switch (this) {
                case KEYED -> sources.size() / common;
                case PRIORITIES ->
                    sources.stream().mapToInt(Partition::id).max().orElse(0) + 1;
                case SINGLE -> 1;
            };
        }
    }

    /** Throws unless offsets can be translated. */
    void requireFit() {
        boolean fits = switch (kind) {
            case KEYED -> !sameNumber.isEmpty() || targets.size() % sources.size() == 0;
            case PRIORITIES -> kind.perShard(targets, 1) == kind.perShard(sources, 1);
            case SINGLE -> true;
        };
        if (!fits) {
            throw new InvalidRequestException("topic '"
                    + NameEscaping.unescape(targets.get(0).topic())
                    + "' in the target: " + targets.size() + " partitions (expected: "
                    + (kind == Kind.KEYED ? "a multiple of the source's " + sources.size() : "the source's priorities")
                    + "; delete it, and it is created with them)");
        }
    }

    Partition targetOf(Partition source, Message message) {
        Partition same = sameNumber.get(source);
        if (same != null) {
            return same;
        }
        int index = Collections.binarySearch(sources, source);
        return switch (kind) {
            case KEYED -> {
                Partition byKey = BY_KEY.select(message, targets);
                // if the producer chose the source partition explicitly, the key may hash to a different one
                yield Collections.binarySearch(targets, byKey) % sources.size() == index ? byKey : targets.get(index);
            }
            case PRIORITIES -> withPriority(source.id(), source.broker().hashCode());
            case SINGLE -> targets.get(0);
        };
    }

    /**
     * Returns the target partition of a message whose offset is not translated: a delayed or an appended one.
     *
     * @param source null if it is unknown
     */
    Partition place(@Nullable Partition source, Message message, String id) {
        if (source != null && sameNumber.containsKey(source)) {
            return targetOf(source, message);
        }
        int index = source == null ? -1 : Collections.binarySearch(sources, source);
        if (source == null
                || index < 0
                || kind != Kind.KEYED
                || message.orderingGroup().isPresent()) {
            return targetOf(message, id);
        }
        boolean followsKey = targets.size() != sources.size() && BY_KEY.isBound(message);
        return followsKey ? targetOf(message, id) : targets.get(index % targets.size());
    }

    /** Returns the target partition for a message that has no source partition yet. */
    private Partition targetOf(Message message, String id) {
        if (kind == Kind.PRIORITIES && message.orderingGroup().isEmpty()) {
            return withPriority(Math.min(message.priority(), kind.perShard(targets, 1) - 1), id.hashCode());
        }
        return BY_KEY.isBound(message)
                ? BY_KEY.select(message, targets)
                : targets.get(Math.floorMod(id.hashCode(), targets.size()));
    }

    /** Returns whether {@link #targetOf(Partition, Message)} can give this target. */
    boolean connects(Partition source, Partition target) {
        if (!sameNumber.isEmpty()) {
            return target.equals(sameNumber.get(source));
        }
        return kind != Kind.KEYED
                || Collections.binarySearch(targets, target) % sources.size()
                        == Collections.binarySearch(sources, source);
    }

    /** Restricts a retry topic to the shards of the original topic, since its consumers poll no others. */
    PartitionLayout inShardsOf(PartitionLayout original) {
        Set<String> shards = original.targets.stream().map(Partition::broker).collect(Collectors.toSet());
        return new PartitionLayout(
                sources,
                targets.stream()
                        .filter(target -> shards.contains(target.broker()))
                        .toList(),
                kind,
                sameNumber);
    }

    /** Returns whether later messages of the ordering group go to another partition. */
    boolean isStray(Message message, Partition target) {
        return kind == Kind.KEYED
                && message.orderingGroup().isPresent()
                && !BY_KEY.select(message, targets).equals(target);
    }

    private Partition withPriority(int priority, int hash) {
        List<Partition> ofEachShard =
                targets.stream().filter(target -> target.id() == priority).toList();
        return ofEachShard.get(Math.floorMod(hash, ofEachShard.size()));
    }
}
