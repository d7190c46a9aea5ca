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
 * <p>If the source has {@code n} partitions, the target has a multiple of {@code n}. Target partition {@code t} gets
 * messages only from source partition {@code t mod n}, so every offset can be translated exactly. The partitioner also
 * uses a modulo, so a key's copied messages and its future messages share a partition. Source partitions are merged
 * only in priority topics and dead-letter topics, where the partition number has a fixed meaning.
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
                // if the producer chose the source partition explicitly, the key may hash to a different one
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
