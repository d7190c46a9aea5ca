package io.ternmq.kafka.api;

import io.ternmq.kafka.codec.Absent;
import io.ternmq.kafka.codec.Api;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.codec.Since;
import io.ternmq.kafka.codec.Tagged;
import java.util.List;

/** Lists the APIs and versions that a broker serves. */
public interface ApiVersionsApi {

    Api<Request, Response> API = new Api<>(18, "ApiVersions", 0, 4, 3, Request.class, Response.class);

    record Request(
            @Since(3) String clientSoftwareName, @Since(3) String clientSoftwareVersion) {}

    record Response(
            KafkaError errorCode,
            List<Range> apiKeys,
            @Since(1) int throttleTimeMs,
            @Since(3) @Tagged(0) List<SupportedFeature> supportedFeatures,
            @Since(3) @Tagged(1) @Absent(-1) long finalizedFeaturesEpoch,
            @Since(3) @Tagged(2) List<FinalizedFeature> finalizedFeatures) {}

    record SupportedFeature(String name, short minVersion, short maxVersion) {}

    record FinalizedFeature(String name, short maxVersionLevel, short minVersionLevel) {}

    record Range(short apiKey, short minVersion, short maxVersion) {}
}
