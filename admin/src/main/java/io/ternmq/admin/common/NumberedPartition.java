package io.ternmq.admin.common;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.InPartition;
import io.ternmq.admin.Page;
import io.ternmq.admin.PartitionView;
import io.ternmq.admin.ServerAdmin;
import java.util.List;
import java.util.Objects;

/**
 * A partition that was found by its number in the topic.
 *
 * @param shard the operations of the shard that has it
 * @param queueId what these operations call the partition
 */
public record NumberedPartition(AdminAreas shard, int queueId) {
    public static final int UNKNOWN = -1;

    /** @throws AdminException if the topic has no such partition, or its shard is unreachable */
    public static NumberedPartition find(AdminAreas admin, String topic, int number) {
        List<PartitionView> all = Page.all(page -> admin.topics().partitions(topic, page));
        for (PartitionView view : all) {
            if (number >= 0 && numberOf(view) == number) {
                String broker = view.broker();
                return new NumberedPartition(
                        broker != null && admin instanceof ServerAdmin server ? server.shard(broker) : admin,
                        view.partition());
            }
        }
        if (admin instanceof ServerAdmin server && !server.missingShards().isEmpty()) {
            throw new AdminException(
                    AdminException.Kind.UNAVAILABLE,
                    AdminException.SHARD_UNREACHABLE,
                    "partition " + number + " may be in " + server.missingShards() + "; try again in a moment");
        }
        throw AdminException.invalid("partition: " + number + " (expected: "
                + expected(all.stream().map(NumberedPartition::numberOf).toList()) + ")");
    }

    /** Describes the valid numbers for an error message. */
    public static String expected(List<Integer> numbers) {
        List<Integer> sorted = numbers.stream().sorted().toList();
        if (sorted.contains(UNKNOWN)) {
            return "a broker and a queue instead, since not every server reports partition numbers";
        }
        int last = sorted.size() - 1;
        return last >= 0 && sorted.get(last) == last ? "0.." + last : "one of " + sorted;
    }

    /** Returns the number of a result's partition; {@link #UNKNOWN} from a server of version 0.1 with several shards. */
    public static int numberOf(InPartition result) {
        return Objects.requireNonNullElse(
                result.partitionNumber(), result.broker() == null ? result.partition() : UNKNOWN);
    }
}
