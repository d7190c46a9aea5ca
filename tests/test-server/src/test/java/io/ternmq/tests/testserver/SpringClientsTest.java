package io.ternmq.tests.testserver;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.spring.TernTemplate;
import io.ternmq.testserver.TernTestServer;
import io.ternmq.testserver.WithTernServer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.eclipse.paho.mqttv5.client.MqttClient;
import org.eclipse.paho.mqttv5.client.persist.MemoryPersistence;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Configuration;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;

@SpringBootTest(
        classes = SpringClientsTest.Shop.class,
        properties = {
            "spring.application.name=shop",
            "shop.topic=orders",
            "spring.kafka.consumer.auto-offset-reset=earliest",
            "spring.kafka.producer.bootstrap-servers=overridden"
        })
@WithTernServer(topics = "${shop.topic}", partitions = 3, bootstrapServersProperty = "shop.brokers")
class SpringClientsTest {
    private static final int TIMEOUT_MS = 120_000;

    @Autowired
    private Shop shop;

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Shop {
        final BlockingQueue<String> orders = new LinkedBlockingQueue<>();

        @KafkaListener(topics = "orders", groupId = "billing")
        void bill(String order) {
            orders.add(order);
        }
    }

    @Test
    void kafkaTemplateReachesTheListener(@Autowired KafkaTemplate<String, String> kafka) throws Exception {
        kafka.send("orders", "kafka").get();

        assertReceived("kafka");
        assertThat(kafka.partitionsFor("orders")).hasSize(3);
    }

    @Test
    void rocketMqProducerReachesTheListener(@Value("${rocketmq.name-server}") String nameServer) throws Exception {
        var producer = new DefaultMQProducer("shop");
        producer.setNamesrvAddr(nameServer);
        producer.setMqClientApiTimeout(TIMEOUT_MS);
        producer.setSendMsgTimeout(TIMEOUT_MS);
        producer.start();
        try {
            producer.send(new Message("orders", "rocketmq".getBytes(StandardCharsets.UTF_8)));
        } finally {
            producer.shutdown();
        }

        assertReceived("rocketmq");
    }

    @Test
    void mqttClientReachesTheListener(@Value("${ternmq-test.mqtt-url}") String url) throws Exception {
        var client = new MqttClient(url, "till", new MemoryPersistence());
        client.setTimeToWait(TIMEOUT_MS);
        client.connect();
        client.publish("orders", "mqtt".getBytes(StandardCharsets.UTF_8), 1, false);
        client.disconnect();
        client.close();

        assertReceived("mqtt");
    }

    @Test
    void ternTemplateReachesTheListener(@Autowired TernTemplate tern) throws Exception {
        tern.send("orders", "tern");

        assertReceived("tern");
    }

    /** Skips the duplicates of earlier tests, which a producer's retry may cause. */
    private void assertReceived(String expected) throws InterruptedException {
        String order;
        do {
            order = shop.orders.poll(TIMEOUT_MS, TimeUnit.MILLISECONDS);
        } while (order != null && !order.equals(expected));
        assertThat(order).isEqualTo(expected);
    }

    @Nested
    class NestedClass {
        @Test
        void getsTheServerOfTheContext(
                TernTestServer parameter, @Autowired TernTestServer bean, @Value("${shop.brokers}") String brokers) {
            assertThat(parameter).isSameAs(bean);
            assertThat(brokers).isEqualTo(bean.bootstrapServers());
        }
    }
}
