package io.ternmq.shard.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class QueueNumberSetTest {
    @Test
    void behavesLikeASortedSetOverTheWholeRangeOfNumbers() {
        Random random = new Random(31);
        QueueNumberSet set = new QueueNumberSet();
        TreeSet<Integer> model = new TreeSet<>();
        int[] bases = {0, 4_000, 1 << 30, Integer.MAX_VALUE - 199};
        for (int step = 0; step < 5_000; step++) {
            int queueNo = bases[random.nextInt(bases.length)] + random.nextInt(200);
            assertThat(set.contains(queueNo)).isEqualTo(model.contains(queueNo));
            boolean isAdded = random.nextInt(5_000) > step * 2;
            set.set(queueNo, isAdded);
            var _ = isAdded ? model.add(queueNo) : model.remove(queueNo);
            assertThat(Arrays.stream(set.toArray()).boxed().toList()).isEqualTo(List.copyOf(model));
            assertThat(set.runCount())
                    .isEqualTo(model.stream().map(each -> each / 64).distinct().count());
        }
    }
}
