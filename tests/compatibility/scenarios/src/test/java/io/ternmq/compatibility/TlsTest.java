package io.ternmq.compatibility;

import static io.ternmq.compatibility.RocketMqClients.bodies;
import static io.ternmq.compatibility.RocketMqClients.newGroup;
import static io.ternmq.compatibility.RocketMqClients.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.Map;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.remoting.exception.RemotingException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class TlsTest {
    @RegisterExtension
    final RocketMqClients mq = new RocketMqClients();

    @Test
    void clientsThatEncryptAndOthersMeetInOneTopic() throws Exception {
        String topic = mq.topic(1);
        var collected = new Collected();
        var consumer = mq.newPushConsumer(newGroup(), topic);
        consumer.setUseTLS(true);
        consumer.registerMessageListener(collected);
        mq.start(consumer);
        send(mq.start(encrypting()), topic, "encrypted", 3);
        send(mq.producer(), topic, "plain", 3);
        collected.awaitCount(6);
        assertThat(collected.bodies()).containsAll(bodies("encrypted", 3)).containsAll(bodies("plain", 3));
    }

    @Test
    void aServerThatAsksForTlsTurnsOthersAway() throws Exception {
        try (var server = ServerProcess.start(Map.of("tls.required", "true"))) {
            mq.connectTo(server.address());
            String topic = RocketMqClients.newTopic();
            assertThat(send(mq.start(encrypting()), topic, "m", 1)).hasSize(1);
            var plain = mq.newProducer();
            plain.setRetryTimesWhenSendFailed(0);
            mq.start(plain);
            // It depends on the client's version, and on which of its requests was turned away first.
            assertThatThrownBy(() -> send(plain, topic, "m", 1))
                    .isInstanceOfAny(MQClientException.class, RemotingException.class, IllegalStateException.class);
        }
    }

    private DefaultMQProducer encrypting() throws IOException {
        return RocketMqClients.withTls(mq.newProducer());
    }
}
