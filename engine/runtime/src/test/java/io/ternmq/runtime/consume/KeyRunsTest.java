package io.ternmq.runtime.consume;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeyRunsTest {

    @ParameterizedTest
    @CsvSource({
        // batch size, handled messages, their total time in ms, run length
        "1, 0, 0, 1",
        "8, 0, 0, 8",
        "1, 10, 50, 10",
        "8, 10, 25, 16",
        "8, 1, 1000, 8",
        "1, 1000, 0, 256"
    })
    void aRunIsAWholeNumberOfBatchesThatTakesAbout50Ms(int batchSize, int count, long elapsedMs, int length) {
        KeyRuns runs = new KeyRuns(batchSize);

        runs.onHandled(count, elapsedMs * 1_000_000);

        assertThat(runs.lengthMax(false)).isEqualTo(length);
    }
}
