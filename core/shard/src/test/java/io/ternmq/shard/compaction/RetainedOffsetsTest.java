package io.ternmq.shard.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.LongRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

class RetainedOffsetsTest {
    @Property(seed = "1")
    void givesBackWhatWasAdded(
            @ForAll @Size(max = 200) List<@IntRange(max = 5) Integer> queueSteps,
            @ForAll @Size(min = 200, max = 200) List<@LongRange(min = 1, max = 1L << 40) Long> distances) {
        RetainedOffsets retainedOffsets = new RetainedOffsets(1 << 20);
        List<String> added = new ArrayList<>();
        int queueNo = 0;
        long offset = -1;
        for (int i = 0; i < queueSteps.size(); i++) {
            queueNo += queueSteps.get(i) == 0 ? 1 : 0;
            offset = queueSteps.get(i) == 0 ? distances.get(i) - 1 : offset + distances.get(i);
            assertThat(retainedOffsets.add(queueNo, offset)).isTrue();
            added.add(queueNo + "/" + offset);
        }
        assertThat(all(retainedOffsets)).isEqualTo(added);
    }

    @Test
    void takesNoMoreThanItHasRoomFor() {
        RetainedOffsets retainedOffsets = new RetainedOffsets(1_000);
        long offset = 0;
        while (retainedOffsets.add(7, offset)) {
            offset++;
        }
        assertThat(offset).isBetween(900L, 1_000L);
        assertThat(all(retainedOffsets))
                .hasSize((int) offset)
                .startsWith("7/0", "7/1")
                .endsWith("7/" + (offset - 1));
    }

    @Test
    void mayBeEmpty() {
        assertThat(all(new RetainedOffsets(1_000))).isEmpty();
    }

    private static List<String> all(RetainedOffsets retainedOffsets) {
        List<String> all = new ArrayList<>();
        retainedOffsets.rewind();
        while (retainedOffsets.advance()) {
            all.add(retainedOffsets.queueNo() + "/" + retainedOffsets.offset());
        }
        return all;
    }
}
