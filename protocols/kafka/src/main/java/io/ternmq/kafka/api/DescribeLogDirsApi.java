package io.ternmq.kafka.api;

import io.ternmq.kafka.codec.Api;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.codec.NullSince;
import io.ternmq.kafka.codec.Since;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Lists a broker's partitions with their sizes. */
public interface DescribeLogDirsApi {
    Api<Request, Response> API = new Api<>(35, "DescribeLogDirs", 0, 4, 2, Request.class, Response.class);

    record Request(@NullSince(0) @Nullable List<WantedTopic> topics) {}

    record WantedTopic(String topic, List<Integer> partitions) {}

    record Response(int throttleTimeMs, @Since(3) KafkaError errorCode, List<Directory> results) {}

    record Directory(
            KafkaError errorCode,
            String logDir,
            List<Topic> topics,
            @Since(4) long totalBytes,
            @Since(4) long usableBytes) {}

    record Topic(String name, List<Partition> partitions) {}

    record Partition(int partitionIndex, long partitionSize, long offsetLag, boolean isFutureKey) {}
}
