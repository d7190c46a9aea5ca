package io.ternmq.cli.argument;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.cli.terminal.UsageException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TimeArgumentTest {

    private static final long NOW_MS = Instant.parse("2026-06-15T12:00:00Z").toEpochMilli();

    @ParameterizedTest
    @CsvSource({
        "1767225600000,              2026-01-01T00:00:00Z",
        "1767225600,                 2026-01-01T00:00:00Z",
        "2026-01-01T00:00:00Z,       2026-01-01T00:00:00Z",
        "2026-01-01 02:00:00+02:00,  2026-01-01T00:00:00Z",
        "2026-01-01 00:00 UTC,       2026-01-01T00:00:00Z",
        "2026-01-01 08:00:00 +0800,  2026-01-01T00:00:00Z",
        "Thu Jan  1 00:00:00 UTC 2026, 2026-01-01T00:00:00Z",
        "@1767225600,                2026-01-01T00:00:00Z",
        "2w ago,                     2026-06-01T12:00:00Z",
        "now,                        2026-06-15T12:00:00Z",
        "1h ago,                     2026-06-15T11:00:00Z",
        "3 days ago,                 2026-06-12T12:00:00Z",
        "0,                          1970-01-01T00:00:00Z"
    })
    void readsTimesThatMeanTheSameEverywhere(String text, Instant time) {
        assertThat(TimeArgument.past("--to", text, NOW_MS)).isEqualTo(time.toEpochMilli());
    }

    @ParameterizedTest
    @CsvSource({
        "2026-01-31,               2026-01-31T00:00",
        "20260131,                 2026-01-31T00:00",
        "20260131123045,           2026-01-31T12:30:45",
        "2026-01-31T12:30,         2026-01-31T12:30",
        "2026-01-31 12:30:45,      2026-01-31T12:30:45",
        "2026-01-31T12:30:45.5,    2026-01-31T12:30:45.500",
        "2026-01-31#12:30:45:250,  2026-01-31T12:30:45.250"
    })
    void readsTimesOfThisComputersZone(String text, LocalDateTime time) {
        assertThat(TimeArgument.past("--to", text, NOW_MS))
                .isEqualTo(time.atZone(ZoneId.systemDefault()).toInstant().toEpochMilli());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "yesterday",
                "",
                "12",
                "202601",
                "17672256000",
                "17672256000000",
                "20261332000000",
                "5 ago",
                "2026-02-30",
                "2026-02-30 12:00",
                "20260230120000",
                "6M ago",
                "999999999999999999"
            })
    void invalidTimeErrorNamesTheOptionAndValue(String text) {
        assertThatThrownBy(() -> TimeArgument.past("--to", text, NOW_MS))
                .isInstanceOf(UsageException.class)
                .hasMessageStartingWith("--to: '" + text + "' (expected: a time such as '1h ago'");
    }

    @ParameterizedTest
    @ValueSource(strings = {"2026-06-15T12:00:01Z", "in 1h", "4102444800", "1999-12-31", "0000000001"})
    void rejectsImplausiblePastTimes(String text) {
        assertThatThrownBy(() -> TimeArgument.past("--to", text, NOW_MS))
                .isInstanceOf(UsageException.class)
                .hasMessageContaining("'" + text + "' would be ")
                .hasMessageContaining("(expected: a time since 2000 that is not in the future)");
    }

    @Test
    void readsTimesToComeForTenYears() {
        assertThat(TimeArgument.future("--at", "in 90s", NOW_MS)).isEqualTo(NOW_MS + 90_000);
        for (String text : new String[] {"now", "1h ago", "2037-01-01"}) {
            assertThatThrownBy(() -> TimeArgument.future("--at", text, NOW_MS)).isInstanceOf(UsageException.class);
        }
    }

    @Test
    void describesTheParsedTimeAndItsDistance() {
        assertThat(TimeArgument.describe(NOW_MS - 5_430_000, NOW_MS)).endsWith(" (1 h 30 min ago)");
        assertThat(TimeArgument.describe(NOW_MS + 90_000, NOW_MS)).endsWith(" (in 1 min 30 s)");
        assertThat(TimeArgument.describe(NOW_MS, NOW_MS)).endsWith(" (now)");
    }
}
