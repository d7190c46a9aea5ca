package io.ternmq.alert;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.Reading;
import org.junit.jupiter.api.Test;

class ShardReadingsTest {
    private final ShardReadings readings = new ShardReadings();

    @Test
    void aMissingLeaderIsAFaultFromTheSecondMissOn() {
        assertThat(damageWithoutResponse()).as("the first miss").isZero();
        assertThat(damageWithoutResponse()).isEqualTo(Long.MAX_VALUE);
    }

    private long damageWithoutResponse() {
        Reading reading = readings.read("broker-b", () -> {
            throw new AdminException(AdminException.Kind.UNAVAILABLE, AdminException.SHARD_UNREACHABLE, "");
        });
        return reading.damage().value();
    }
}
