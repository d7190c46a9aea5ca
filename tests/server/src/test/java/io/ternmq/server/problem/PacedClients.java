package io.ternmq.server.problem;

import static org.assertj.core.api.Assertions.assertThat;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.ReceiveMessageResponse;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.ternmq.Message;
import io.ternmq.TernMQ;
import io.ternmq.server.HttpApi;
import io.ternmq.server.MqttPackets;
import io.ternmq.server.isolation.Requests;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** A client of each protocol, which sends one message at a time to one server. */
record PacedClients(TernMQ mq, HttpApi http, int kafkaPort, int mqttPort, int grpcPort) {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    /** @param name for new topics, groups and clients */
    void sendAndReceive(String name) throws Exception {
        Map<String, Object> settings = Map.of("bootstrap.servers", "127.0.0.1:" + kafkaPort);
        var headers = new Metadata();
        headers.put(Metadata.Key.of("x-mq-client-id", Metadata.ASCII_STRING_MARSHALLER), name);
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", grpcPort)
                .usePlaintext()
                .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
                .build();
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
                var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
                var device = new MqttPackets(mqttPort, (int) PATIENCE.toMillis())) {
            device.send(MqttPackets.packet(0x10, "MQTT", 4, 0, 0, 0, name));
            assertThat(device.answer().type()).isEqualTo(0x20);
            device.send(MqttPackets.packet(0x82, 0, 1, name + "-mqtt/#", 0));
            assertThat(device.answer().type()).isEqualTo(0x90);
            var partition = new TopicPartition(name + "-kafka", 0);
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            String grpcTopic = name + "-grpc";
            http.text("PUT", "topics/" + grpcTopic, "{\"partitions\": 1}");
            var grpc = MessagingServiceGrpc.newBlockingStub(channel);
            grpc.receiveMessage(Requests.receive(name, grpcTopic, 0)).forEachRemaining(start -> {});

            for (int i = 1; i <= 5; i++) {
                mq.send(Message.to(name).body("by remoting"));
                http.text("POST", "topics/" + name + "/messages", "{\"body\": \"by HTTP\"}");
                assertThat(http.text("POST", "groups/billing/take?topic=" + name + "&wait=30s", ""))
                        .contains("by ");

                producer.send(new ProducerRecord<>(partition.topic(), 0, null, "by Kafka"))
                        .get();
                assertThat(consumer.poll(PATIENCE)).hasSize(1);

                device.send(MqttPackets.packet(0x32, name + "-mqtt/1", 0, i, "by MQTT"));
                assertThat(List.of(device.answer().type(), device.answer().type()))
                        .containsExactlyInAnyOrder(0x30, 0x40);

                assertThat(grpc.sendMessage(Requests.message(grpcTopic, "by gRPC"))
                                .getStatus()
                                .getCode())
                        .isEqualTo(Code.OK);
                assertThat(grpc.receiveMessage(Requests.receive(name, grpcTopic, 30)))
                        .toIterable()
                        .anyMatch(ReceiveMessageResponse::hasMessage);
            }
        } finally {
            channel.shutdownNow();
        }
    }
}
