package io.ternmq.remoting.lease;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LeaseLimitsTest {
    @Test
    void aRequestWaitsAsLongAsItSaysAndNotForEver() {
        assertThat(LeaseLimits.waitMs(15_000)).isEqualTo(15_000);
        assertThat(LeaseLimits.waitMs(0)).isZero();
        assertThat(LeaseLimits.waitMs(-1)).isZero();
        assertThat(LeaseLimits.waitMs(Long.MAX_VALUE)).isEqualTo(LeaseLimits.WAIT_MS_MAX);
    }
}
