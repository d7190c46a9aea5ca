package io.ternmq.protocol.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.DateTimeException;
import java.time.Instant;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IsoInstantsTest {
    @Test
    void agreesWithTheJdkOnAnyMillisecond() {
        new Random(1)
                .longs(5_000, -1L << 44, 1L << 48)
                .mapToObj(Instant::ofEpochMilli)
                .forEach(instant -> {
                    assertThat(IsoInstants.format(instant)).isEqualTo(instant.toString());
                    assertThat(IsoInstants.parse(instant.toString())).isEqualTo(instant);
                });
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "1970-01-01T00:00:00Z",
                "2028-02-29T10:00:00.000Z",
                "2026-01-31T12:00:00.000001Z",
                "2026-12-31T23:59:60.000Z",
                "2026-12-31T24:00:00.000Z",
                "9999-12-31T23:59:59.999Z",
                "+10000-01-01T00:00:00Z"
            })
    void agreesWithTheJdkAtTheEdges(String text) {
        Instant instant = Instant.parse(text);

        assertThat(IsoInstants.parse(text)).isEqualTo(instant);
        assertThat(IsoInstants.format(instant)).isEqualTo(instant.toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "2026-02-30T00:00:00.000Z", "2026-01-01T00:60:00.000Z", "2026-01-01 00:00:00.000Z"})
    void rejectsWhatIsNoInstant(String text) {
        assertThatThrownBy(() -> IsoInstants.parse(text)).isInstanceOf(DateTimeException.class);
    }
}
