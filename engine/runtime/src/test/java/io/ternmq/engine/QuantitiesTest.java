package io.ternmq.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class QuantitiesTest {

    @ParameterizedTest
    @CsvSource({"0,0", "1048576,1048576", "12 B,12", "4K,4096", "64mb,67108864", "64 MiB,67108864", "1TiB,1099511627776"
    })
    void sizesAreInBytes(String text, long bytes) {
        assertThat(Quantities.bytes(text)).hasValue(bytes);
    }

    @ParameterizedTest
    @CsvSource({"0,0", "500ms,500", "3s,3000", "3 s,3000", "5 minutes,300000", "72h,259200000", "3 days,259200000"})
    void durationsHaveAUnit(String text, long milliseconds) {
        assertThat(Quantities.time(text)).hasValue(Duration.ofMillis(milliseconds));
    }

    @Test
    void durationsMayBeInTheFormOfTheStandard() {
        assertThat(Quantities.time("PT72H")).hasValue(Duration.ofDays(3));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "mb",
                "-1",
                "1.5m",
                "3 fortnights",
                "PT",
                "-PT1S",
                "PT-1S",
                "99999999999999999999",
                "9000000000000000 d"
            })
    void rejectsInvalidQuantities(String text) {
        assertThat(Quantities.time(text)).isEmpty();
        assertThat(Quantities.bytes(text.replace(" d", " TiB"))).isEmpty();
    }
}
