package io.ternmq.node.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.broker.receive.LeaseRequest;
import io.ternmq.protocol.member.TopicSubscription;
import io.ternmq.protocol.receive.Ordering;
import io.ternmq.shard.catalog.GroupConfig;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ProfileTest {

    private static Receive receive(Profile profile) {
        return Receive.of(profile, "g", TopicSubscription.parse("t", "TAG", "*", 0));
    }

    @ParameterizedTest
    @CsvSource({"15000,15000", "0,0", "-1,0", "9223372036854775807,60000"})
    void aRequestWaitsAsLongAsItSaysAndNotForEver(long requestedMs, long expectedMs) {
        assertThat(receive(Profile.REMOTING).waitMs(requestedMs).waitMs()).isEqualTo(expectedMs);
    }

    @ParameterizedTest
    @CsvSource({
        "REMOTING, false, false, false, 256",
        "GRPC,     true,  true,  true,  256",
        "HTTP,     true,  true,  false, 1000",
        "MQTT,     true,  true,  false, 32",
        "EMBEDDED, false, true,  false, 1000"
    })
    void profileSuppliesValuesThatTheClientOmitted(
            Profile profile, boolean ordered, boolean exactTags, boolean fromLatest, int count) {
        LeaseRequest request = receive(profile)
                .count(1_000)
                .toRequest(
                        new GroupConfig(
                                "billing",
                                true,
                                true,
                                true,
                                1,
                                16,
                                true,
                                Map.of(),
                                GroupConfig.of("billing").retryPolicy()),
                        true);

        assertThat(request)
                .extracting(
                        each -> each.ordering() == Ordering.ALL,
                        LeaseRequest::isExact,
                        LeaseRequest::fromLatest,
                        LeaseRequest::countMax)
                .containsExactly(ordered, exactTags, fromLatest, count);
    }
}
