package io.ternmq.shard.dedup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RecentSendsTest {
    private static final int COUNT = 64;

    @Test
    void findsTheNewestOnesOfEachHashAndForgetsTheOldest() {
        Random random = new Random(5);
        RecentSends recent = new RecentSends(COUNT);
        List<Long> hashes = new ArrayList<>();
        for (int i = 0; i < 10 * COUNT; i++) {
            long hash = 1 + random.nextInt(20) * (random.nextBoolean() ? 1L : 1L << 32);
            recent.add(hash, i, 1, i);
            hashes.add(hash);
            assertThat(positions(recent, hash)).isEqualTo(expected(hashes, hash));
        }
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
