package io.ternmq.protocol.limit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class DutyCycleTest {
    @Test
    void onlyRepeatedSlowRunsLengthenThePause() {
        var cycle = new DutyCycle(10);

        assertThat(LongStream.of(900, 1, 900, 2, 500, 600, -7).map(cycle::pauseAfter))
                .containsExactly(0L, 10L, 10L, 20L, 20L, 5_000L, 0L);
    }
}
