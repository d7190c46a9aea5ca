package io.ternmq.shard.dedup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RecentSendsTest {
    private static final int COUNT = 64;

    @Test
    void findsTheNewestOnesOfEachHashAndForgetsTheOldest() {
        Random random = new Random(5);
        RecentSends recent = new RecentSends(COUNT);
        List<Long> hashes = new ArrayList<>();
        for (int i = 0; i < 10 * COUNT; i++) {
            long hash = 1 + random.nextInt(20) * (random.nextBoolean() ? 1L : 1L << 32);
            recent.add(hash, i, 1, i, 0);
            hashes.add(hash);
            assertThat(positions(recent, hash)).isEqualTo(expected(hashes, hash));
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void everySendOfTheWindowIsFoundAtAnyRateAndMemoryFollowsTheRate(long seed) {
        int capacity = 8_192;
        Random random = new Random(seed);
        RecentSends recent = new RecentSends(capacity);
        assertThat(recent.allocatedCount()).isZero();
        List<Long> times = new ArrayList<>();
        long nowMs = 0;
        for (int pauseMsMax : new int[] {2, 100, 10, 1, 20, 1_000}) {
            for (int left = 10_000 + random.nextInt(1_000); left > 0; left--) {
                nowMs += random.nextInt(pauseMsMax);
                recent.add(times.size() * 31L + 1, times.size(), 1, nowMs, nowMs);
                times.add(nowMs);
                int earlier = Math.max(0, times.size() - 1 - random.nextInt(capacity + 100));
                List<Long> found = positions(recent, earlier * 31L + 1);
                if (times.size() - earlier <= capacity && times.get(earlier) >= nowMs - RetriedSends.WINDOW_MS) {
                    assertThat(found).containsExactly((long) earlier);
                } else {
                    assertThat(found).isSubsetOf((long) earlier);
                }
            }
        }
        assertThat(recent.allocatedCount()).isLessThanOrEqualTo(2_048);
    }

    private static List<Long> positions(RecentSends recent, long hash) {
        List<Long> found = new ArrayList<>();
        for (int slot = recent.find(hash, RecentSends.NONE); slot != RecentSends.NONE; slot = recent.find(hash, slot)) {
            found.add(recent.position(slot));
        }
        return found;
    }

    private static List<Long> expected(List<Long> hashes, long hash) {
        List<Long> expected = new ArrayList<>();
        for (int i = hashes.size() - 1; i >= Math.max(0, hashes.size() - COUNT); i--) {
            if (hashes.get(i) == hash) {
                expected.add((long) i);
            }
        }
        return expected;
    }
}
