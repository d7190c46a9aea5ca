package io.ternmq.kafka.api;

import io.ternmq.kafka.codec.Absent;
import io.ternmq.kafka.codec.Api;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.codec.Since;
import java.util.List;

/** Lists the resources that have settings. Version 0 asks only for the subscriptions of client telemetry. */
public interface ListConfigResourcesApi {
    Api<Request, Response> API = new Api<>(74, "ListConfigResources", 0, 1, 0, Request.class, Response.class);

    byte BROKER_LOGGER = 8;
    byte CLIENT_METRICS = 16;

    /** @param resourceTypes empty for all */
    record Request(@Since(1) List<Byte> resourceTypes) {}

    record Response(int throttleTimeMs, KafkaError errorCode, List<Resource> configResources) {}

    record Resource(
            String resourceName,
            @Since(1) @Absent(CLIENT_METRICS) byte resourceType) {}
}
