package io.ternmq.broker.assignment;

import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Queue allocation strategies, under the names that clients use. Deterministic, so all members get consistent results.
 */
enum QueueAllocation {
    /** Contiguous ranges whose sizes differ by at most one. */
    AVERAGE("AVG") {
        @Override
        List<Integer> allocate(int member, int memberCount, int queueCount) {
            int least = queueCount / memberCount;
            int withOneMore = queueCount % memberCount;
            int begin = member * least + Math.min(member, withOneMore);
            int end = begin + least + (member < withOneMore ? 1 : 0);
            return IntStream.range(begin, end).boxed().toList();
        }
    },

    /** Round robin. */
    CIRCLE("AVG_BY_CIRCLE") {
        @Override
        List<Integer> allocate(int member, int memberCount, int queueCount) {
            return IntStream.range(0, queueCount)
                    .filter(queueId -> queueId % memberCount == member)
                    .boxed()
                    .toList();
        }
    };

    private final String label;

    QueueAllocation(String label) {
        this.label = label;
    }

    static @Nullable QueueAllocation of(String label) {
        for (QueueAllocation allocation : values()) {
            if (allocation.label.equals(label)) {
                return allocation;
            }
        }
        return null;
    }

    /**
     * Returns the indexes of the member's queues.
     *
     * @param member the member's index, 0 to {@code memberCount}-1
     */
    abstract List<Integer> allocate(int member, int memberCount, int queueCount);

    /** Returns the member's queues plus those of the next {@code followingCount} members. */
    List<Integer> allocateWithFollowing(int followingCount, int member, int memberCount, int queueCount) {
        if (memberCount > queueCount) {
            return List.of(member % queueCount);
        }
        return IntStream.rangeClosed(0, followingCount)
                .mapToObj(i -> allocate((member + i) % memberCount, memberCount, queueCount))
                .flatMap(List::stream)
                .distinct()
                .toList();
    }
}
