package io.ternmq.admin.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.admin.NumberedOffset;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NumberedOffsetTest {
    @Test
    void anyOffsetsAreReadAsTheyWereWritten() {
        for (int seed = 0; seed < 200; seed++) {
            var random = new Random(seed);
            List<NumberedOffset> offsets = random.ints(1 + random.nextInt(8), 0, 65_536)
                    .distinct()
                    .sorted()
                    .mapToObj(number -> new NumberedOffset(number, random.nextLong(1L << random.nextInt(1, 59))))
                    .toList();

            assertThat(NumberedOffset.parse(NumberedOffset.format(offsets))).isEqualTo(offsets);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "5", "0=", "0=-1", "0=1,", "0=1;1=2", "a=1", "0=1=2", "0=99999999999999999999"})
    void anythingElseIsRejected(String text) {
        assertThatThrownBy(() -> NumberedOffset.parse(text)).hasMessageContaining("expected: PARTITION=OFFSET");
    }
}
