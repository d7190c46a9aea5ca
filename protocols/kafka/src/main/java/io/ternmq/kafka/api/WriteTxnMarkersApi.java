package io.ternmq.kafka.api;

import io.ternmq.kafka.codec.Api;
import java.util.List;

/** Aborts a transaction for an operator. */
public interface WriteTxnMarkersApi {
    Api<Request, Response> API = new Api<>(27, "WriteTxnMarkers", 1, 1, 1, Request.class, Response.class);

    record Request(List<WantedMarker> markers) {}

    record WantedMarker(
            long producerId,
            short producerEpoch,
            boolean transactionResult,
            List<WantedTopic> topics,
            int coordinatorEpoch) {}

    record WantedTopic(String name, List<Integer> partitionIndexes) {}

    record Response(List<MarkerResult> markers) {}

    record MarkerResult(long producerId, List<OffsetCommitApi.TopicResult> topics) {}
}
