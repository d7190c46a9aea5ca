package io.ternmq.bench.load;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class AcknowledgementsTest {
    @Test
    void aLossCountsFromTheFirstMissingMessageThatWasAcknowledged() {
        var acknowledgements = new Acknowledgements();
        for (long seconds : new long[] {1, 2, 5}) {
            acknowledgements.add(seconds * 1_000_000_000);
        }

        assertThat(acknowledgements.spanSeconds(1)).isEqualTo(3);
        assertThat(acknowledgements.spanSeconds(3)).isZero();
        assertThat(acknowledgements.ageSeconds(1, 4_000_000_000L)).isEqualTo(2);
        assertThat(acknowledgements.ageSeconds(2, 4_000_000_000L)).isZero();
    }
}
