package io.ternmq.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.InvalidRequestException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RecallTargetTest {

    /** Applications have stored these forms, as version 0.6 has issued them. */
    @ParameterizedTest
    @CsvSource({
        "1800000000000 order 42, order 42, ''",
        "1800000000000 1 2 3, 1 2 3, ''",
        "*1800000000000 order 42, order 42, ''",
        "djEgb3JkZXJzIGJyb2tlci1hIDE4MDAwMDAwMDAwMDAgb3JkZXIgNDI=, order 42, broker-a",
        "17 3 1800000000000 order 42, order 42, ''",
        "17/731 3 1800000000000 order 42, order 42, ''",
        "0 -1 1800000000000 order 42, order 42, ''"
    })
    void readsTheHandlesOfEveryEngine(String handle, String id, String broker) {
        assertThat(RecallTarget.of(handle)).isEqualTo(new RecallTarget(1_800_000_000_000L, id, broker));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "junk", "no handle", "9999999999999999999 order"})
    void rejectsAnyOtherText(String text) {
        assertThatThrownBy(() -> RecallTarget.of(text))
                .isInstanceOf(InvalidRequestException.class)
                .hasMessage("handle: '" + text + "' (expected: one of a receipt)");
    }
}
