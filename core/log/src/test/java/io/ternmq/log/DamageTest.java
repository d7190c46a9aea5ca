package io.ternmq.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DamageTest {
    private final List<String> told = new ArrayList<>();
    private final Damage damage = new Damage(new LogListener() {
        @Override
        public void damaged(long position, long bytes, String reason) {
            told.add(position + ": " + reason);
        }
    });

    @Test
    void tellsOfEachPlaceOnce() {
        damage.report(7, 1, "broken");
        damage.report(7, 1, "broken");
        damage.report(8, 1, "broken");
        assertThat(told).containsExactly("7: broken", "8: broken");
        assertThat(damage.count()).isEqualTo(2);
    }

    @Test
    void doesNotFillTheServersLogWithEachMessageOfARuinedFile() {
        for (int round = 0; round < 2; round++) {
            for (long position = 0; position < 2 * Damage.PLACES_MAX; position++) {
                damage.report(position, 1, "broken");
            }
        }
        assertThat(told).hasSize(Damage.PLACES_MAX).last().asString().endsWith("further corrupt ranges are not reported");
        assertThat(damage.count()).isEqualTo(Damage.PLACES_MAX);
    }
}
