package io.ternmq.admin.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DurationTextTest {
    private static final Duration TEN_YEARS = Duration.ofDays(3_650);

    @ParameterizedTest
    @CsvSource({
        "0, PT0S",
        "500MS, PT0.5S",
        "6m, PT6M",
        "6 MIN, PT6M",
        "72H, PT72H",
        "1h30m, PT90M",
        "1H30M, PT90M",
        "1 day 2 hours, PT26H",
        "2w, P14D",
        "6mo, P180D",
        "6 Months, P180D",
        "1y, P365D",
        "PT6M, PT6M",
        "P6M, P180D",
        "P1Y2W, P379D",
        "4320M, PT72H"
    })
    void parsesEveryNotation(String text, Duration expected) {
        assertThat(DurationText.parse(text, TEN_YEARS)).contains(expected);
        assertThat(DurationText.parseStored(DurationText.portable(text))).contains(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "300", "h", "-1s", "1.5h", "1,000s", "1h30", "30m1h", "1h1h", "P", "P-1D", "999999999999y"})
    void rejectsInvalidDurations(String text) {
        assertThat(DurationText.parse(text, TEN_YEARS)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"6M", "6 M", "1y6M"})
    void anUpperCaseMIsRejectedWhereItCouldMeanMonths(String text) {
        assertThat(DurationText.parse(text, TEN_YEARS)).isEmpty();
        assertThat(DurationText.cause(text, TEN_YEARS)).contains("6m for minutes or 6mo for months");
    }

    @Test
    void anUpperCaseMMeansMinutesElsewhere() {
        assertThat(DurationText.parse("6M", Duration.ofDays(7))).contains(Duration.ofMinutes(6));
        assertThat(DurationText.parseStored("6M")).contains(Duration.ofMinutes(6));
    }

    @ParameterizedTest
    @CsvSource({"6mo, 180d", "1h30m, 90m", "72h, 72h", "3000, 3s", "forever, forever"})
    void aStoredTextUsesTheUnitsOfOlderVersions(String text, String stored) {
        assertThat(DurationText.portable(text)).isEqualTo(stored);
    }
}
