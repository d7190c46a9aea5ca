package io.ternmq.server.isolation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import apache.rocketmq.v2.AckMessageEntry;
import apache.rocketmq.v2.AckMessageRequest;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.ReceiveMessageResponse;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.server.memory.MqttSocket;
import io.ternmq.server.memory.RemotingSocket;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * A small, well-behaved application for each protocol. It connects, creates a topic and a group of its own, and then
 * sends and receives. Except for Kafka's, whose client does it by itself, none repeats a request that has failed.
 */
enum Bystander {
    KAFKA {
        @Override
        Session arrive(Host host, String name) throws Exception {
            Map<String, Object> settings = new HashMap<>(
                    Map.of("bootstrap.servers", "127.0.0.1:" + host.node().kafka(), "client.id", name));
            try (Admin admin = Admin.create(settings)) {
                admin.createTopics(List.of(new NewTopic(name, 1, (short) -1)))
                        .all()
                        .get(PATIENCE_S, TimeUnit.SECONDS);
            }
            settings.put("linger.ms", 0);
            var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
            settings.putAll(Map.of("group.id", name, "auto.offset.reset", "earliest", "enable.auto.commit", false));
            var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
            consumer.subscribe(List.of(name));
            return new Session() {
                @Override
                public void exchange(String body) throws Exception {
                    producer.send(new ProducerRecord<>(name, body)).get(PATIENCE_S, TimeUnit.SECONDS);
                    assertThat(consumer.poll(Duration.ofSeconds(PATIENCE_S)))
                            .singleElement()
                            .returns(body, record -> record.value());
                }

                @Override
                public void settle() {
                    consumer.commitSync(Duration.ofSeconds(PATIENCE_S));
                }

                @Override
                public void close() {
                    producer.close(Duration.ZERO);
                    consumer.close();
                }
            };
        }
    },

    REMOTING {
        @Override
        Session arrive(Host host, String name) throws Exception {
            RemotingSocket client = host.remoting();
            succeed(Requests.send(client, name, "first", ""));
            succeed(client.send(RequestCode.HEART_BEAT, Requests.heartbeat(name, name, name)));
            long[] offset = {1};
            return body -> {
                if (offset[0] % 50 == 0) {
                    succeed(client.send(RequestCode.HEART_BEAT, Requests.heartbeat(name, name, name)));
                }
                Requests.pull(client, name, name, offset[0]++, PATIENCE_S * 1_000);
                Requests.send(client, name, body, "");
                assertThat(succeed(client) + succeed(client)).isGreaterThan(body.length());
            };
        }

        private static int succeed(RemotingSocket client) throws IOException {
            RemotingSocket.Response response = client.read();
            assertThat(response.code()).as(response.header()).isZero();
            return response.bodyBytes();
        }
    },

    GRPC {
        @Override
        Session arrive(Host host, String name) throws Exception {
            host.http().succeed("PUT", "topics/" + name, "{\"partitions\":1}");
            var stub = MessagingServiceGrpc.newBlockingStub(host.grpc(name));
            stub.receiveMessage(Requests.receive(name, name, 0)).forEachRemaining(start -> {});
            return body -> {
                var responses = stub.receiveMessage(Requests.receive(name, name, PATIENCE_S));
                var sent = stub.sendMessage(Requests.message(name, body));
                assertThat(sent.getStatus().getCode()).as("%s", sent).isEqualTo(Code.OK);
                List<ReceiveMessageResponse> received = new ArrayList<>();
                responses.forEachRemaining(received::add);
                var message = received.stream()
                        .filter(ReceiveMessageResponse::hasMessage)
                        .findAny()
                        .orElseThrow(() -> new AssertionError(received))
                        .getMessage();
                assertThat(message.getBody().toStringUtf8()).isEqualTo(body);
                var acknowledged = stub.ackMessage(AckMessageRequest.newBuilder()
                        .setGroup(Requests.resource(name))
                        .setTopic(Requests.resource(name))
                        .addEntries(AckMessageEntry.newBuilder()
                                .setMessageId(message.getSystemProperties().getMessageId())
                                .setReceiptHandle(message.getSystemProperties().getReceiptHandle()))
                        .build());
                assertThat(acknowledged.getStatus().getCode()).isEqualTo(Code.OK);
            };
        }
    },

    HTTP {
        @Override
        Session arrive(Host host, String name) throws Exception {
            HttpSocket client = host.http();
            String take = "groups/" + name + "/take?topic=" + name;
            client.succeed("PUT", "topics/" + name, "{\"partitions\":1}");
            client.succeed("POST", take, "");
            return body -> {
                client.succeed("POST", "topics/" + name + "/messages", body);
                String taken = client.succeed("POST", take + "&wait=" + PATIENCE_S + "s", "");
                assertThat(taken).contains(body);
                String lease = JSON.readTree(taken).findValue("lease").asText();
                client.succeed("POST", "leases/" + lease + "/acknowledge", "");
            };
        }
    },

    MQTT {
        @Override
        Session arrive(Host host, String name) throws Exception {
            MqttSocket client = host.mqtt();
            succeed(client.connect(0x04, MqttSocket.PERSISTENT, name, 0, name + "/will", "gone"));
            succeed(client.publish(name + "/state", new byte[1], 1, true));
            succeed(client.subscribe(1, List.of(name + "/data")));
            return body -> {
                client.publish(name + "/data", body.getBytes(UTF_8), 1, false);
                for (MqttSocket.Packet packet : List.of(client.read(), client.read())) {
                    if (packet.type() == MqttSocket.PUBLISH) {
                        assertThat(packet.payload()).asString(UTF_8).isEqualTo(body);
                        int at = Short.BYTES + (name + "/data").length();
                        client.send(0x40, Arrays.copyOfRange(packet.body(), at, at + Short.BYTES));
                    } else {
                        assertThat(packet.rejection()).isNull();
                    }
                }
            };
        }

        private static void succeed(MqttSocket client) throws IOException {
            assertThat(client.read().rejection()).isNull();
        }
    };

    static final String NAME = "bystander";

    /** Less than the default of {@code connection.stall-timeout}, so that waiting for a neighbour's timeout fails. */
    private static final int PATIENCE_S = 25;

    private static final ObjectMapper JSON = new ObjectMapper();

    /** One application's connections. */
    interface Session extends AutoCloseable {
        /** Sends the message and receives it. */
        void exchange(String body) throws Exception;

        /** Commits what a protocol does not acknowledge with each message. */
        default void settle() {}

        @Override
        default void close() {}
    }

    /** @param name of the client, its topic and its group */
    abstract Session arrive(Host host, String name) throws Exception;
}
