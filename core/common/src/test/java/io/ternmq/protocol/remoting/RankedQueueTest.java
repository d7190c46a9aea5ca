package io.ternmq.protocol.remoting;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RankedQueueTest {

    @Test
    void aRankingSurvivesFormattingAndParsing() {
        var random = new Random(1);
        for (int size = 0; size < 100; size++) {
            List<RankedQueue> ranking = random.ints(size, -1, 1_024)
                    .mapToObj(queueId -> new RankedQueue("broker-a-shard-" + random.nextInt(32), queueId))
                    .toList();

            assertThat(RankedQueue.parse(RankedQueue.format(ranking))).isEqualTo(ranking);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "1", ":a", "-2:a", "1:a,", "99999999999:a"})
    void aMalformedRankingIsRejected(String text) {
        assertThatThrownBy(() -> RankedQueue.parse(text))
                .isInstanceOf(BadFieldException.class)
                .hasMessageContainingAll(RankedQueue.FIELD, text);
    }
}
