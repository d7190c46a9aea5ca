package io.ternmq.cluster.storage;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AppliedIndexTest {
    @ParameterizedTest
    @CsvSource({
        "5, 38, 900, false",
        "5, 30, 800, false",
        "4, 30, 800, false",
        "6, 40, 900, false",
        "6, 40, 950, false",
        "6, 42, 800, true",
        "5, 42, 800, true",
        "6, 38, 900, true",
        "6, 30, 950, true"
    })
    void onlyAnotherHistoryMovesPastAnEntryWithoutIt(long term, long index, long position, boolean isMissing) {
        assertThat(new AppliedIndex(5, 38, 900).isMissingFrom(new AppliedIndex(term, index, position)))
                .isEqualTo(isMissing);
    }
}
