package io.ternmq.protocol.partition;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class EpochHistoryTest {
    @Test
    void anEpochEndsWhereTheNextKnownOneStarts() {
        EpochHistory history = EpochHistory.INITIAL.with(5, 100).with(9, 150);

        assertThat(history.truncate(200, 0)).isEqualTo(100);
        assertThat(history.truncate(200, 3)).as("an epoch that was lost").isEqualTo(100);
        assertThat(history.truncate(120, 5)).isEqualTo(120);
        assertThat(history.truncate(200, 9)).isEqualTo(200);
        assertThat(history.truncate(200, 10)).as("after the clock was set back").isEqualTo(150);
        assertThat(history.truncate(200, EpochHistory.NO_EPOCH)).isEqualTo(200);
        assertThat(history.epochAt(99)).isZero();
        assertThat(history.epochAt(100)).isEqualTo(5);
    }

    @Test
    void epochsWithoutMessagesTakeNoRoom() {
        assertThat(EpochHistory.INITIAL.with(1, 7).with(2, 9).with(3, 7)).isEqualTo(EpochHistory.INITIAL.with(3, 7));
    }

    @Test
    void aForgottenEpochNeverEndsTooLate() {
        EpochHistory history = EpochHistory.INITIAL;
        for (int epoch = 1; epoch <= 100; epoch++) {
            history = history.with(epoch, 10L * epoch);
        }

        assertThat(history.starts()).hasSize(EpochHistory.EPOCHS_MAX);
        for (int epoch = 0; epoch < 100; epoch++) {
            assertThat(history.endOffset(epoch)).isEqualTo(epoch < 70 ? 10 : 10L * (epoch + 1));
        }
    }
}
