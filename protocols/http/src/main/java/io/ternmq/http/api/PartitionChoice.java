package io.ternmq.http.api;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.common.NumberedPartition;
import io.ternmq.http.call.ProblemException;
import org.jspecify.annotations.Nullable;

/**
 * The partition that a request names, if any.
 *
 * @param queueId its index in the shard that the request addresses
 * @param number its number in the topic
 */
record PartitionChoice(@Nullable Integer queueId, @Nullable Integer number) {
    PartitionChoice {
        if (queueId != null && number != null) {
            throw ProblemException.invalid("partition", queueId.toString(), "none, as there is a partition number");
        }
    }

    interface Request<T> {
        T run(AdminAreas shard, @Nullable Integer queueId);
    }

    @Nullable
    Integer given() {
        return number == null ? queueId : number;
    }

    /** Runs the request in the partition's shard. Blocks. */
    <T> T apply(AdminAreas admin, String topic, Request<T> request) {
        if (number == null) {
            return request.run(admin, queueId);
        }
        NumberedPartition found = NumberedPartition.find(admin, topic, number);
        return request.run(found.shard(), found.queueId());
    }
}
