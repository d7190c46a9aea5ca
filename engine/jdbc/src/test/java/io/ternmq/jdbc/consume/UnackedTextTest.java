package io.ternmq.jdbc.consume;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

class UnackedTextTest {

    @Test
    void neighboursThatWereHandedOutTogetherAreOneEntry() {
        List<UnackedMessage> open = new ArrayList<>();
        for (long pos = 1_188; pos < 1_191; pos++) {
            open.add(new UnackedMessage(pos, 1, 5_000 + pos));
        }
        open.add(new UnackedMessage(1_196, 4, 9_000));
        assertThat(new UnackedText(1_200, 60_000, open, null).write())
                .isEqualTo("1200/60000 1188+3@6190*1 1196+1@9000*4");
    }

    @Test
    void emptyTextMeansAllEarlierOffsetsAreAcknowledged() {
        assertThat(UnackedText.read("", 7)).isEqualTo(new UnackedText(7, 0, List.of(), null));
    }

    @Property(tries = 200, seed = "1")
    void comesBackAsItWent(@ForAll @Size(max = 40) List<@IntRange(min = 0, max = 5_000) Integer> seeds) {
        List<UnackedMessage> open = new ArrayList<>();
        long pos = 0;
        for (int seed : seeds) {
            pos += 1 + seed % 3 / 2;
            open.add(new UnackedMessage(pos, seed % 4, seed));
        }
        UnackedText read = UnackedText.read(new UnackedText(pos + 1, 60_000, open, null).write(), 0);
        assertThat(read.next()).isEqualTo(pos + 1);
        assertThat(read.open()).hasSameSizeAs(open);
        for (int i = 0; i < open.size(); i++) {
            assertThat(read.open().get(i).pos).isEqualTo(open.get(i).pos);
            assertThat(read.open().get(i).attempts).isEqualTo(open.get(i).attempts);
            assertThat(read.open().get(i).dueMs).isBetween(open.get(i).dueMs, open.get(i).dueMs + 1_000);
        }
    }
}
