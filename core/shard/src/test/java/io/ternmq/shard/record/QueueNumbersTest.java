package io.ternmq.shard.record;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class QueueNumbersTest {
    @Test
    void numbersThatFollowOneAnotherAreShownByTheFirstAndTheLast() {
        assertThat(QueueNumbers.show(new int[0])).isEqualTo("[]");
        assertThat(QueueNumbers.show(new int[] {3, 7, 8, 5})).isEqualTo("[3, 7..8, 5]");
        assertThat(QueueNumbers.show(IntStream.range(0, 4_608).toArray())).isEqualTo("[0..4607]");
    }

    @Test
    void aDeletedTopicIsShownWithItsQueues() {
        assertThat(new TopicDeleted("orders", new int[] {3, 4}))
                .hasToString("TopicDeleted[topic=orders, queueNos=[3..4]]");
    }
}
