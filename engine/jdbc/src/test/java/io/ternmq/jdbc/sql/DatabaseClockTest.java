package io.ternmq.jdbc.sql;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DatabaseClockTest {
    @ParameterizedTest
    @CsvSource({"200, 10000, 10200", "400, 9999, 10399", "1, 7000, 7001", "1, 13000, 13000"})
    void followsAJumpOfTheDatabaseButNotALateResponse(long roundTripMs, long sampledMs, long expectedMs) {
        var nanos = new AtomicLong();
        var clock = new DatabaseClock(nanos::get, 10_000);

        LongConsumer sampler = clock.sampler();
        nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(roundTripMs));
        sampler.accept(sampledMs);

        assertThat(clock.nowMs()).isEqualTo(expectedMs);
        assertThat(clock.sampleAgeMs()).isZero();
    }
}
