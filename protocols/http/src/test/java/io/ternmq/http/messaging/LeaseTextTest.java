package io.ternmq.http.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.http.call.ProblemException;
import io.ternmq.node.messaging.LeaseId;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class LeaseTextTest {
    @Test
    void aLeaseRoundTripsThroughItsText() {
        Random random = new Random(1);
        for (int i = 0; i < 1_000; i++) {
            LeaseId lease = new LeaseId(
                    random.nextInt(12),
                    "g-" + i,
                    "%RETRY%g-" + i,
                    random.nextInt(65_535),
                    random.nextLong(1L << 60),
                    i);
            assertThat(LeaseText.read(LeaseText.of(lease), 0)).isEqualTo(lease);
        }
    }

    @Test
    void theFormatIsTheReleasedOne() {
        assertThat(LeaseText.of(new LeaseId(0, "g", "t", 1, 2, 3))).isEqualTo("djEgZyB0IDEgMiAz");
        assertThat(LeaseText.read("2.djEgZyB0IDEgMiAz", 0)).isEqualTo(new LeaseId(2, "g", "t", 1, 2, 3));
    }

    @Test
    void damagedTextIsALeaseOrAProblem() {
        Random random = new Random(2);
        int rejected = 0;
        for (int i = 0; i < 10_000; i++) {
            StringBuilder text = new StringBuilder("2.djEgZyB0IDEgMiAz");
            text.setCharAt(random.nextInt(text.length()), (char) random.nextInt(128));
            text.setLength(text.length() - random.nextInt(2) * random.nextInt(text.length()));
            try {
                assertThat(LeaseText.read(text.toString(), 0)).isNotNull();
            } catch (ProblemException invalid) {
                assertThat(invalid.problem().field()).isEqualTo("lease");
                rejected++;
            }
        }
        assertThat(rejected).isGreaterThan(5_000);
    }
}
