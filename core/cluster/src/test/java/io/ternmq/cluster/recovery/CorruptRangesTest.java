package io.ternmq.cluster.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.TurnedClock;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CorruptRangesTest {
    private final TurnedClock clock = new TurnedClock(1_700_000_000_000L);
    private final CorruptRanges places = new CorruptRanges(clock);
    private final List<Long> tried = new ArrayList<>();

    @Test
    void placesAreTriedUntilTheyAreMended() {
        assertThat(places.isDue()).isFalse();
        places.add(100, 10);
        places.add(200, 10);
        assertThat(places.isDue()).isTrue();
        places.repair((position, bytes) -> tried.add(position) && position == 100);
        assertThat(places.isDue()).isFalse();

        clock.advance(CorruptRanges.RETRY_MS);
        assertThat(places.isDue()).isTrue();
        places.repair((position, bytes) -> tried.add(position));

        assertThat(tried).containsExactly(100L, 200L, 200L);
        clock.advance(CorruptRanges.RETRY_MS);
        assertThat(places.isDue()).isFalse();
    }
}
