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

/**
 * Maps a topic's source partitions to its target partitions.
 *
 * <p>The target has a multiple of the source's partitions, and its partition {@code t} gets messages only from the
 * source's partition {@code t mod count}. So every offset has an exact counterpart, and since the partitioner also takes
 * a remainder, a key's copied messages are in the partition that its new ones will go to. Partitions are merged only
 * where their number has a meaning: for priorities and dead letters.
 *
 * @param sources sorted
 * @param targets sorted
 */
record PartitionLayout(List<Partition> sources, List<Partition> targets, Kind kind) {
    private static final QueueSelector BY_KEY = QueueSelectors.byKey();

    enum Kind {
        KEYED,
        /** A partition's number is a priority. */
        PRIORITIES,
        /** A group's dead letters or retries, in one partition. */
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

    PartitionLayout {
        boolean fits = switch (kind) {
            case KEYED -> targets.size() % sources.size() == 0;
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
        int index = Collections.binarySearch(sources, source);
        return switch (kind) {
            case KEYED -> {
                Partition byKey = BY_KEY.select(message, targets);
                // a producer may have chosen the partition itself
                yield Collections.binarySearch(targets, byKey) % sources.size() == index ? byKey : targets.get(index);
            }
            case PRIORITIES -> withPriority(source.id(), source.broker().hashCode());
            case SINGLE -> targets.get(0);
        };
    }

    /** Returns the target partition for a message that has no source partition yet. */
    Partition targetOf(Message message, String id) {
        if (kind == Kind.PRIORITIES && message.orderingGroup().isEmpty()) {
            return withPriority(Math.min(message.priority(), kind.perShard(targets, 1) - 1), id.hashCode());
        }
        return BY_KEY.isBound(message)
                ? BY_KEY.select(message, targets)
                : targets.get(Math.floorMod(id.hashCode(), targets.size()));
    }

    private Partition withPriority(int priority, int hash) {
        List<Partition> ofEachShard =
                targets.stream().filter(target -> target.id() == priority).toList();
        return ofEachShard.get(Math.floorMod(hash, ofEachShard.size()));
    }
}
