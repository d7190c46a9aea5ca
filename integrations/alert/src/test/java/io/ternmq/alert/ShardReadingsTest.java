package io.ternmq.alert;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.Reading;
import org.junit.jupiter.api.Test;

class ShardReadingsTest {
    private final ShardReadings readings = new ShardReadings();

    @Test
    void aMissingLeaderIsAFaultButAnOlderLeaderIsNot() {
        for (int round = 0; round < 3; round++) {
            assertThat(damageWithoutResponse(true)).isZero();
        }
        assertThat(damageWithoutResponse(false)).as("the first miss").isZero();
        assertThat(damageWithoutResponse(false)).isEqualTo(Long.MAX_VALUE);
    }

    private long damageWithoutResponse(boolean isLeaderOutdated) {
        Reading reading = readings.read(
                "broker-b",
                () -> {
                    throw new AdminException(AdminException.Kind.UNAVAILABLE, AdminException.SHARD_UNREACHABLE, "");
                },
                shard -> isLeaderOutdated);
        return reading.damage().value();
    }
}
