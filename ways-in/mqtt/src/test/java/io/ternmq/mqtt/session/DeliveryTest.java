package io.ternmq.mqtt.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

/** The stored form of a delivery in a session's queue. */
class DeliveryTest {
    @Test
    void readsTheFormWithoutATopicId() {
        byte[] stored =
                ByteBuffer.allocate(13).putLong(4_096).put((byte) 6).putInt(9).array();

        assertFields(Delivery.read(stored, 0), TopicIds.LEGACY);
    }

    @Test
    void readsWhatItWrites() {
        assertFields(Delivery.read(Delivery.of(4_096, 17, 2, true, 9).note(), 0), 17);
    }

    private static void assertFields(Delivery delivery, int topicId) {
        assertThat(delivery.place()).isEqualTo(4_096);
        assertThat(delivery.topicId()).isEqualTo(topicId);
        assertThat(delivery.qos()).isEqualTo(2);
        assertThat(delivery.isRetained()).isTrue();
        assertThat(delivery.identifiers()).containsExactly(9);
    }
}
