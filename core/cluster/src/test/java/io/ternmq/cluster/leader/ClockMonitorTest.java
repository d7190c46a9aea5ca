package io.ternmq.cluster.leader;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ClockMonitorTest {
    private static final long FIVE_MINUTES_MS = 300_000;

    @Test
    void aClockIsWrongWhenMostOthersAgreeThatItIs() {
        assertThat(ClockMonitor.skewMs(0, FIVE_MINUTES_MS, FIVE_MINUTES_MS + 20))
                .isEqualTo(FIVE_MINUTES_MS);
        assertThat(ClockMonitor.skewMs(0, -FIVE_MINUTES_MS, -FIVE_MINUTES_MS + 20))
                .isEqualTo(-FIVE_MINUTES_MS + 20);
    }

    @Test
    void oneSkewedPeerDoesNotCountAsLocalSkew() {
        assertThat(ClockMonitor.skewMs(0, FIVE_MINUTES_MS, 20)).isZero();
        assertThat(ClockMonitor.skewMs(0, -FIVE_MINUTES_MS, -20, 5)).isZero();
    }

    @Test
    void twoClocksAreTooFewToDetectSkew() {
        assertThat(ClockMonitor.skewMs(0, FIVE_MINUTES_MS)).isZero();
    }

    @Test
    void nodesWhoseClocksAllDifferLeaveTheLeadToTheOneInTheMiddle() {
        assertThat(ClockMonitor.skewMs(0, FIVE_MINUTES_MS, -FIVE_MINUTES_MS)).isZero();
        assertThat(ClockMonitor.skewMs(0, FIVE_MINUTES_MS, 2 * FIVE_MINUTES_MS)).isEqualTo(FIVE_MINUTES_MS);
    }
}
