package io.ternmq.server.authorization;

import static io.ternmq.server.authorization.SecuredServer.TIMEOUT;
import static io.ternmq.server.authorization.SecuredServer.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessageType;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.Resource;
import apache.rocketmq.v2.SendMessageRequest;
import apache.rocketmq.v2.SystemProperties;
import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.ternmq.Credentials;
import io.ternmq.TernMQ;
import io.ternmq.TernMQException;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.server.PatientClient;
import io.ternmq.server.ServerFixture;
import io.ternmq.server.cli.CommandRun;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterClientQuotasOptions;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaAlteration.Op;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.quota.ClientQuotaFilterComponent;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The rates here are so low that one message uses them up for the rest of a test, which then lifts the quota. */
class QuotaTest {
    private static final String LARGE = "x".repeat(60_000);

    @TempDir
    private static Path data;

    private static SecuredServer server;

    @BeforeAll
    static void startServer() throws IOException {
        server = new SecuredServer(data);
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    @Test
    void bytesSentOverOneProtocolHoldBackTheUserInAllOthersAndNobodyElse() throws Exception {
        try (Scene scene = scene("{'bytesIn': 100}");
                Scene neighbour = scene("{'bytesIn': 100}")) {
            assertThat(post(scene, scene.topic, LARGE).statusCode()).isEqualTo(201);

            HttpResponse<String> rejected = post(scene, scene.topic, "more");
            assertThat(rejected.statusCode()).isEqualTo(429);
            assertThat(rejected.body()).contains("quota of 100 bytes per second");
            assertThat(send(remoting(scene), scene.topic, "more")).isEqualTo(ResponseCode.SYSTEM_BUSY);
            assertThat(grpcSend(scene)).contains("TOO_MANY_REQUESTS", "quota");
            MqttClient device = mqtt(scene, "device");
            var published = async(() -> device.tryPublish(scene.topic, "held"));
            assertThat(post(neighbour, scene.topic, "other").statusCode()).isEqualTo(201);
            assertThat(Transport.http(scene, scene.topic, token(scene)).get().join())
                    .contains(LARGE);
            assertThat(published).isNotDone();
            awaitProblem("user-bytes-in", scene);

            setQuota(scene, "{}");

            assertThat(published).succeedsWithin(TIMEOUT).isEqualTo(true);
            assertThat(post(scene, scene.topic, "more").statusCode()).isEqualTo(201);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"remoting", "grpc", "mqtt", "kafka"})
    void everyProtocolCountsWhatItSends(String protocol) throws Exception {
        try (Scene scene = scene("{'bytesIn': 1, 'storedBytes': 50}")) {
            switch (protocol) {
                case "remoting" ->
                    assertThat(send(remoting(scene), scene.topic, "one")).isZero();
                case "grpc" -> {
                    var _ = async(() -> grpcSend(scene)); // the response waits for the rate
                }
                case "mqtt" -> mqtt(scene, "counted").publish(scene.topic, "one", false);
                default ->
                    producer(scene)
                            .send(new ProducerRecord<>(scene.topic, LARGE))
                            .get();
            }

            awaitProblem("user-bytes-in", scene);
            await().until(() -> used(scene, "storedBytes") >= 50);
        }
    }

    @ParameterizedTest
    @EnumSource(Transport.class)
    void bytesConsumedOverAnyTransportHoldBackTheNextDelivery(Transport transport) throws Exception {
        try (Scene scene = scene("{'bytesOut': 100}")) {
            var first = transport.connect(scene, scene.topic).get();
            scene.publish(LARGE);
            assertThat(first.join()).contains(LARGE);

            var pull = Transport.REMOTING_PULL.connect(scene, scene.topic);
            scene.publish("second");
            var second = pull.get();
            HttpResponse<String> taken = call(scene, "POST", "/groups/other/take?wait=50ms&topic=" + scene.topic, "");
            assertThat(taken.body()).contains("\"items\":[]");
            assertThat(second).isNotDone();
            awaitProblem("user-bytes-out", scene);

            setQuota(scene, "{}");

            assertThat(second.join()).contains("second");
        }
    }

    @Test
    void anMqttSubscriberWaitsForItsRateAndStaysConnected() throws Exception {
        try (Scene scene = scene("{'bytesOut': 100}");
                Scene neighbour = scene("{}")) {
            MqttClient limited = mqtt(scene, "limited").subscribe(scene.topic);
            MqttClient other = mqtt(neighbour, "other").subscribe(scene.topic);
            other.publish(scene.topic, LARGE, false);
            other.publish(scene.topic, "second", false);

            other.await("second");
            limited.await(LARGE);
            assertThat(limited.drain()).doesNotContain("second");

            setQuota(scene, "{}");
            limited.await("second");
        }
    }

    @Test
    void kafkasClientsAreThrottledWithoutErrors() throws Exception {
        try (Scene scene = scene("{'bytesIn': 30000, 'bytesOut': 30000}")) {
            KafkaProducer<String, String> producer = producer(scene);
            var consumer = scene.closeLater(
                    new KafkaConsumer<>(kafka(scene.user), new StringDeserializer(), new StringDeserializer()));
            var partition = new TopicPartition(scene.topic, 0);
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);

            producer.send(new ProducerRecord<>(scene.topic, LARGE + LARGE)).get();
            List<String> values = new ArrayList<>();
            await().pollInSameThread().until(() -> {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
                return !values.isEmpty();
            });
            producer.send(new ProducerRecord<>(scene.topic, "second")).get();
            await().pollInSameThread().until(() -> {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
                return values.size() == 2;
            });

            assertThat(metric(producer.metrics(), "produce-throttle-time-max")).isBetween(1.0, 3_100.0);
            assertThat(metric(consumer.metrics(), "fetch-throttle-time-max")).isBetween(1.0, 3_100.0);
            assertThat(metric(producer.metrics(), "record-error-total")).isZero();
            assertThat(metric(producer.metrics(), "record-retry-total")).isZero();
        }
    }

    @Test
    void asynchronousSendsBeyondTheRateAreStoredOrRejectedWithTheQuota() {
        try (Scene scene = scene("{'bytesIn': 20000}")) {
            TernMQ queue = scene.closeLater(TernMQ.at("tern://" + server.fixture.address())
                    .credentials(scene.user)
                    .set("request.timeout", "8s")
                    .open());
            var producer = queue.producer().timeout(Duration.ofSeconds(8)).open();
            List<CompletableFuture<String>> sends = new ArrayList<>();
            for (int i = 0; i < 200; i++) {
                byte[] body = new byte[4_000];
                new Random(i).nextBytes(body);
                sends.add(producer.sendAsync(io.ternmq.Message.to(scene.topic).body(body))
                        .handle((receipt, failure) -> failure == null ? "stored" : failure.toString()));
            }

            List<String> outcomes = sends.stream().map(CompletableFuture::join).toList();

            assertThat(outcomes)
                    .allMatch(each -> each.equals("stored") || each.matches(".*BusyException.*quota of 20000 .*"));
            assertThat(messages(scene)).isPositive().isEqualTo(Collections.frequency(outcomes, "stored"));
        }
    }

    @Test
    void aRemotingSenderThatAwaitsItsResponsesIsSlowedDownAndNeverRejected() {
        try (Scene scene = scene("{'bytesIn': 100000}")) {
            RemotingClient client = remoting(scene);
            long beganNs = System.nanoTime();

            for (int i = 0; i < 5; i++) {
                assertThat(send(client, scene.topic, "x".repeat(30_000))).isZero();
            }

            assertThat(Duration.ofNanos(System.nanoTime() - beganNs)).isGreaterThan(Duration.ofMillis(400));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aThrottledSendIsAnsweredWithinItsProducersTimeout(boolean isJob) {
        try (Scene scene = scene("{'bytesIn': 1000}")) {
            var producer = scene.closeLater(server.client(scene.user))
                    .producer()
                    .timeout(Duration.ofMillis(600))
                    .open();
            var message = io.ternmq.Message.to(scene.topic).body("x".repeat(3_500));

            // A busy machine can miss the timeout, but a response that waits for the whole rate always does.
            var rate = new AtomicInteger(1_000);
            await().ignoreException(TernMQException.class).untilAsserted(() -> {
                setQuota(scene, "{'bytesIn': " + rate.incrementAndGet() + "}"); // starts with a full bucket
                long beganNs = System.nanoTime();
                producer.send(isJob ? message.delay(Duration.ofDays(1)).replacing("job") : message);
                assertThat(Duration.ofNanos(System.nanoTime() - beganNs)).isLessThan(Duration.ofSeconds(1));
            });
        }
    }

    @Test
    void aKafkaSendThatWouldTimeOutInTheSocketIsRejectedWithTheQuota() throws Exception {
        try (Scene scene = scene("{'bytesIn': 100}")) {
            assertThat(post(scene, scene.topic, LARGE).statusCode()).isEqualTo(201);
            Socket socket = scene.closeLater(KafkaProbe.logIn(server, scene.user));
            byte[] topic = scene.topic.getBytes(StandardCharsets.UTF_8);
            ByteBuffer produce = ByteBuffer.allocate(40 + topic.length); // version 8, with a timeout of 1 s
            produce.putInt(produce.capacity() - 4)
                    .putShort((short) 0)
                    .putShort((short) 8)
                    .putInt(1)
                    .putShort((short) 0);
            produce.putShort((short) -1).putShort((short) -1).putInt(1_000);
            produce.putInt(1)
                    .putShort((short) topic.length)
                    .put(topic)
                    .putInt(1)
                    .putInt(0)
                    .putInt(0);

            socket.getOutputStream().write(produce.array());

            var in = new DataInputStream(socket.getInputStream());
            assertThat(new String(in.readNBytes(in.readInt()), StandardCharsets.ISO_8859_1))
                    .contains("quota of 100 bytes per second");
        }
    }

    @Test
    void aQuotaCannotTakeACertificateAwayFromItsUser() {
        try (Scene scene = scene("{}")) {
            ClientQuotaEntity subject = entity("user", "CN=" + scene.user.accessKey() + ",O=Acme");

            assertThatThrownBy(() -> alter(server.adminKafka, subject, "producer_byte_rate", 1.0))
                    .hasMessageContaining("(expected: " + scene.user.accessKey());
        }
    }

    @Test
    void aKafkaClientThatIgnoresItsThrottleTimeIsMuted() throws Exception {
        try (Scene scene = scene("{'bytesIn': 100}")) {
            Map<String, Object> settings = kafka(scene.user);
            settings.put("acks", "0"); // without responses, the client learns of no throttle time
            var producer =
                    scene.closeLater(new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer()));
            producer.send(new ProducerRecord<>(scene.topic, LARGE)).get();
            producer.send(new ProducerRecord<>(scene.topic, "second")).get();

            await().during(Duration.ofMillis(500)).until(() -> messages(scene) == 1);
            setQuota(scene, "{}");

            await().until(() -> messages(scene) == 2);
        }
    }

    @Test
    void aNewKafkaProducerWaitsForItsUsersDebt() throws Exception {
        try (Scene scene = scene("{'bytesIn': 100}")) {
            assertThat(post(scene, scene.topic, LARGE).statusCode()).isEqualTo(201);
            Map<String, Object> settings = kafka(scene.user);
            settings.put("acks", "0");
            try (var leaving = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
                leaving.send(new ProducerRecord<>(scene.topic, "abandoned")).get();
                await().until(() -> used(scene, "connections") > 0);
            }
            await().until(() -> used(scene, "connections") == 0);

            var sent = producer(scene).send(new ProducerRecord<>(scene.topic, "held"));
            await().during(Duration.ofSeconds(1)).until(() -> !sent.isDone() && messages(scene) == 1);
            setQuota(scene, "{}");

            assertThat(sent.get().offset()).isOne();
        }
    }

    @Test
    void anMqttPublisherThatWaitsGetsItsPingsAnswered() throws Exception {
        try (Scene scene = scene("{'bytesIn': 100}")) {
            MqttClient device = mqtt(scene, "pinging");
            device.publish(scene.topic, LARGE, false);
            for (String payload : List.of("second", "third")) {
                device.startPublish(scene.topic, payload);
                device.drain();
            }
            assertThat(messages(scene)).isOne();

            setQuota(scene, "{}");

            assertThat(device.awaitPubAck()).isTrue();
            assertThat(device.awaitPubAck()).isTrue();
            device.drain();
            device.disconnect();
            await().until(() -> messages(scene) == 3);
        }
    }

    @Test
    void mqttPublishersThatGiveUpWaitingFreeTheirConnections() throws Exception {
        try (Scene scene = scene("{'bytesIn': 100}")) {
            MqttClient closing = mqtt(scene, "closing");
            closing.publish(scene.topic, LARGE, false);
            await().until(() -> used(scene, "connections") == 1);

            closing.startPublish(scene.topic, "abandoned");
            closing.close();
            MqttClient unread =
                    scene.closeLater(new MqttClient(server)).keepAlive(1).connect(scene.user, "unread", false);

            assertThat(unread.tryPublish(scene.topic, LARGE)).isFalse();
            await().until(() -> used(scene, "connections") == 0);
            assertThat(messages(scene)).isOne();
        }
    }

    @Test
    void aUserIsListedForAsLongAsItsDebtLasts(@TempDir Path other) throws Exception {
        try (var own = new SecuredServer(other);
                var client = new RemotingClient(own, new Credentials("shop", "secret-of-shop"))) {
            own.admin("PUT", "/users/shop", "{'role': 'operator', 'secret': 'secret-of-shop'}");
            own.admin("PUT", "/users/shop/quota", "{'bytesIn': 100}");
            assertThat(send(client, "orders", LARGE)).isZero();
            Callable<String> problems = () -> own.admin("GET", "/problems", "").toString();

            own.clockAheadMs.addAndGet(90_000);
            await().during(Duration.ofSeconds(1)).until(problems, text -> text.contains("by shop: the bytes per"));

            own.admin("PUT", "/users/shop/quota", "{'bytesIn': 1000000}");
            own.clockAheadMs.addAndGet(90_000);
            await().during(Duration.ofSeconds(1)).until(problems, text -> !text.contains("user-bytes-in"));
        }
    }

    @Test
    void aKafkaConnectionCountsFromItsLogin() throws Exception {
        try (Scene scene = scene("{'connections': 1}")) {
            Socket idle = scene.closeLater(KafkaProbe.logIn(server, scene.user));
            Socket excess = scene.closeLater(KafkaProbe.logIn(server, scene.user));

            assertThat(excess.getInputStream().read()).isNegative();
            await().until(() -> used(scene, "connections") == 1);
            idle.close();
            await().until(() -> used(scene, "connections") == 0);
        }
    }

    @Test
    void aLimitNamesTheUserAndTheAddressOfAClient() throws Exception {
        try (Scene scene = scene("{}");
                Socket kafka = KafkaProbe.logIn(server, scene.user)) {
            kafka.getOutputStream().write(new byte[] {0x7F, 0, 0, 0}); // the size of a huge request
            mqtt(scene, "huge").write(new byte[] {0x30, -1, -1, -1, 0x7F});

            String name = "by " + scene.user.accessKey() + " at 127.0.0.1 (";
            await().untilAsserted(() -> assertThat(
                            server.admin("GET", "/problems", "").findValuesAsText("detail"))
                    .filteredOn(detail -> detail.contains(name))
                    .hasSize(2));
        }
    }

    @Test
    void theConnectionsOfAllProtocolsShareOneQuota() throws Exception {
        try (Scene scene = scene("{}");
                Scene neighbour = scene("{'connections': 1}")) {
            MqttClient device = mqtt(scene, "sensor");
            RemotingClient first = remoting(scene);
            first.roundTrip();
            setQuota(scene, "{'connections': 2}");

            assertThat(send(remoting(scene), scene.topic, "one")).isEqualTo(ResponseCode.SYSTEM_BUSY);
            assertThat(post(scene, scene.topic, "one").body()).contains("429", "connections of user");
            assertThat(grpcSend(scene)).contains("TOO_MANY_REQUESTS");
            assertThat(mqtt(scene, "third").tryPublish(scene.topic, "one")).isFalse();
            assertThat(send(first, scene.topic, "one")).isZero();
            assertThat(send(remoting(neighbour), scene.topic, "one")).isZero();
            awaitProblem("user-connections", scene);
            await().until(() -> used(scene, "connections") == 2);

            MqttClient reconnected = mqtt(scene, "sensor");
            assertThat(reconnected.tryPublish(scene.topic, "one")).isTrue();
            assertThat(device.tryPublish(scene.topic, "one")).isFalse();

            var cluster = scene.closeLater(Admin.create(kafka(scene.user)))
                    .listTopics()
                    .names();
            await().during(Duration.ofMillis(500)).until(() -> !cluster.isDone());
            first.close();
            reconnected.close();
            assertThat(cluster.get()).contains(scene.topic);
        }
    }

    @Test
    void aPartitionCountsForItsCreatorUntilItsTopicIsDeleted() throws Exception {
        try (Scene scene = scene("{}")) {
            Admin kafka = scene.closeLater(Admin.create(kafka(scene.user)));
            String own = scene.topic + "-own";
            kafka.createTopics(List.of(new NewTopic(own, 3, (short) 1))).all().get();
            setQuota(scene, "{'partitions': 4}");
            kafka.createPartitions(Map.of(own, NewPartitions.increaseTo(4)))
                    .all()
                    .get();
            server.admin("PUT", "/topics/" + own, "{'partitions': 6}");

            assertThatThrownBy(() -> kafka.createTopics(List.of(new NewTopic(own + "2", 1, (short) 1)))
                            .all()
                            .get())
                    .cause()
                    .isInstanceOf(PolicyViolationException.class)
                    .hasMessageContaining("5 (expected: at most 4, its quota)");
            assertThatThrownBy(() -> kafka.createPartitions(Map.of(scene.topic, NewPartitions.increaseTo(2)))
                            .all()
                            .get())
                    .hasCauseInstanceOf(PolicyViolationException.class);
            Map<String, Object> impatient = kafka(scene.user);
            impatient.put("max.block.ms", "1000");
            try (var producer = new KafkaProducer<>(impatient, new StringSerializer(), new StringSerializer())) {
                assertThat(producer.send(new ProducerRecord<>(own + "3", "one")))
                        .failsWithin(TIMEOUT);
            }
            assertThat(post(scene, own + "4", "one").statusCode()).isEqualTo(507);
            assertThat(send(remoting(scene), own + "5", "one")).isEqualTo(ResponseCode.SERVICE_NOT_AVAILABLE);
            assertThat(mqtt(scene, "creator").tryPublish(own + "6/level", "one"))
                    .isFalse();
            assertThat(kafka.listTopics().names().get())
                    .filteredOn(name -> name.startsWith(own))
                    .containsExactly(own);
            assertThat(used(scene, "partitions")).isEqualTo(4);
            awaitProblem("user-partitions", scene);

            kafka.deleteTopics(List.of(own)).all().get();

            assertThat(used(scene, "partitions")).isZero();
            kafka.createTopics(List.of(new NewTopic(own + "2", 4, (short) 1)))
                    .all()
                    .get();
        }
    }

    @Test
    void storedBytesStopOnlyTheirSenderUntilTheyAreDeleted() throws Exception {
        try (Scene scene = scene("{'storedBytes': 100000}");
                Scene neighbour = scene("{'storedBytes': 100000}")) {
            assertThat(post(scene, scene.topic, LARGE).statusCode()).isEqualTo(201);
            assertThat(post(scene, scene.topic, LARGE).statusCode()).isEqualTo(201);

            assertThat(post(scene, neighbour.topic, "more").body()).contains("507", "stored bytes of user");
            assertThat(send(remoting(scene), scene.topic, "more")).isEqualTo(ResponseCode.SERVICE_NOT_AVAILABLE);
            assertThat(grpcSend(scene)).contains("its quota");
            assertThat(mqtt(scene, "full").tryPublish(scene.topic, "more")).isFalse();
            KafkaProducer<String, String> producer = producer(scene);
            assertThatThrownBy(() -> producer.send(new ProducerRecord<>(scene.topic, "more"))
                            .get())
                    .hasCauseInstanceOf(PolicyViolationException.class);
            assertThat(post(neighbour, scene.topic, LARGE).statusCode()).isEqualTo(201);
            assertThat(Transport.http(scene, scene.topic, token(scene)).get().join())
                    .contains(LARGE);
            await().until(() -> used(scene, "storedBytes") >= 2L * LARGE.length());
            assertThat(used(scene, "storedBytes")).isLessThan(3L * LARGE.length());
            awaitProblem("user-stored-bytes", scene);

            assertThat(call(scene, "POST", "/topics/" + scene.topic + "/purge", "")
                            .statusCode())
                    .isEqualTo(200);

            await().until(() -> post(scene, scene.topic, "more").statusCode() == 201);
            producer.send(new ProducerRecord<>(scene.topic, "more")).get();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "3"})
    void aConsumerAtItsQuotaSendsMessagesBackUntilThoseAloneFillIt(String delayLevel) throws Exception {
        try (Scene scene = scene("{'storedBytes': 100000}")) {
            post(scene, scene.topic, LARGE);
            post(scene, scene.topic, LARGE);
            assertThat(post(scene, scene.topic, "more").statusCode()).isEqualTo(507);
            RemotingClient consumer = remoting(scene);
            Map<String, String> failed = Map.of("RETRY_TOPIC", scene.topic, "DELAY", delayLevel);
            Callable<Integer> sendBack =
                    () -> consumer.send(RequestCode.SEND_MESSAGE_V2, "%RETRY%" + scene.group, 0, failed, LARGE);

            assertThat(sendBack.call()).isZero();
            assertThat(sendBack.call()).isZero();
            await().until(() -> used(scene, "storedBytes") >= 4L * LARGE.length());
            assertThat(sendBack.call()).isEqualTo(ResponseCode.SERVICE_NOT_AVAILABLE);

            if (delayLevel.equals("0")) {
                server.admin("POST", "/topics/%RETRY%" + scene.group + "/purge", "");
                await().until(() -> sendBack.call() == 0);
            }
        }
    }

    @Test
    void mqttMessagesWithoutATopicOfTheirOwnCount() throws Exception {
        try (Scene scene = scene("{'storedBytes': 100000}")) {
            scene.grant("mqtt", "#", "send");
            MqttClient device = mqtt(scene, "unmapped");
            String name = "too-long".repeat(200) + "/state";

            assertThat(device.tryPublish(name, LARGE)).isTrue();
            assertThat(device.tryPublish(name, LARGE)).isTrue();

            await().until(() -> used(scene, "storedBytes") >= 2L * LARGE.length());
            assertThat(device.tryPublish(name, LARGE)).isFalse();
        }
    }

    @Test
    void aWaitingMessageOfAnyKindCountsUntilItIsRemoved() throws Exception {
        try (Scene scene = scene("{'storedBytes': 1000000}")) {
            var queue = scene.closeLater(PatientClient.at("tern://" + server.fixture.address())
                    .credentials(scene.user)
                    .transactions(scene.topic, prepared -> io.ternmq.TransactionChecker.Decision.UNKNOWN)
                    .open());
            var message = io.ternmq.Message.to(scene.topic).body("x".repeat(3_000));
            var later = message.delay(Duration.ofDays(30));
            MqttClient device = mqtt(scene, "waiting");

            var receipt = queue.send(later);
            queue.send(later.replacing("job"));
            queue.send(later.replacing("job"));
            queue.send(later.unlessPending("job"));
            var committed = queue.prepare(message);
            var rolledBack = queue.prepare(message);
            queue.send(message.delay(Duration.ofMillis(1)));
            device.publish("$delayed/3600/" + scene.topic, "x".repeat(3_000), false);
            device.publish("$delayed/3600/" + scene.topic, "x".repeat(3_000), true);
            var record = new ProducerRecord<String, String>(scene.topic, "x".repeat(3_000));
            record.headers().add("tern-delay-ms", "3600000".getBytes(UTF_8));
            producer(scene).send(record).get();
            awaitStored(scene, 8);

            queue.recall(receipt);
            queue.cancel(scene.topic, "job");
            rolledBack.rollback();
            committed.commit();
            awaitStored(scene, 5);

            assertThat(server.admin("GET", "/topics/" + scene.topic + "/messages", "")
                            .toString())
                    .as("the messages do not name their sender")
                    .contains("xxx")
                    .doesNotContain("PAYER");
            server.admin("POST", "/topics/" + scene.topic + "/purge", "");
            awaitStored(scene, 3);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "messages?delay=1h&request-id=",
                "keyed-jobs?delay=1h&job=a&request-id=",
                "messages?id=",
                "messages?delay=1h&id="
            })
    void theRetryOfTheSendThatHasFilledTheQuotaGetsItsResult(String send) throws Exception {
        try (Scene scene = scene("{'storedBytes': 2000}")) {
            if (!send.contains("request-id")) {
                server.admin("PUT", "/topics/" + scene.topic, "{'attributes': {'deduplication.window': '1h'}}");
            }
            String path = "/topics/" + scene.topic + "/" + send;
            String body = "x".repeat(3_000);
            HttpResponse<String> first = call(scene, "POST", path + "1", body);

            HttpResponse<String> retry = call(scene, "POST", path + "1", body);

            assertThat(retry.statusCode()).isEqualTo(first.statusCode()).isLessThan(300);
            if (send.contains("request-id")) {
                assertThat(retry.body()).isEqualTo(first.body());
            }
            assertThat(call(scene, "POST", path + "2", body).statusCode()).isEqualTo(507);
            assertThat(messages(scene) + delayed(scene)).isEqualTo(1);

            setQuota(scene, "{'storedBytes': 100000}");
            assertThat(call(scene, "POST", path + "2", body).body())
                    .as("the rejection has left no result behind")
                    .doesNotContain("quota");
            awaitStored(scene, send.startsWith("keyed-jobs") ? 1 : 2);
        }
    }

    @Test
    void aJobThatIsSkippedNeedsNoSpace() throws Exception {
        try (Scene scene = scene("{'storedBytes': 2000}")) {
            String path = "/topics/" + scene.topic + "/keyed-jobs?delay=1h&unless-pending&job=";
            assertThat(call(scene, "POST", path + "a", LARGE).body()).contains("added");

            assertThat(call(scene, "POST", path + "a", LARGE).body()).contains("skipped");
            assertThat(call(scene, "POST", path + "b", LARGE).statusCode()).isEqualTo(507);
        }
    }

    @Test
    void aRequestIdBelongsToItsUser() throws Exception {
        try (Scene ann = scene("{}");
                Scene bob = scene("{}")) {
            server.admin("PUT", "/topics/" + ann.topic, "{'attributes': {'deduplication.window': '1h'}}");
            String send = "/topics/" + ann.topic + "/messages?delay=1h&request-id=1";
            String jobs = "/topics/" + ann.topic + "/keyed-jobs";
            String job = jobs + "?delay=1h&job=a&request-id=1";
            String cancel = jobs + "/cancel?job=a&request-id=1";

            String receipt = call(ann, "POST", send, "").body();
            assertThat(call(bob, "POST", send, "").body()).isNotEqualTo(receipt);
            assertThat(call(ann, "POST", send, "").body()).isEqualTo(receipt.replace("}", ",\"duplicate\":true}"));
            assertThat(delayed(ann)).isEqualTo(2);

            assertThat(call(ann, "POST", job, "").body()).contains("added");
            assertThat(call(bob, "POST", job, "").body()).contains("replaced");
            assertThat(call(ann, "POST", job, "").body()).contains("added");
            assertThat(call(ann, "POST", cancel, "").body()).contains("cancelled");
            assertThat(call(bob, "POST", cancel, "").body()).contains("pending");
        }
    }

    @Test
    void aRedrivenDeadLetterCountsForWhoeverRedrivesIt() throws Exception {
        try (Scene scene = scene("{'storedBytes': 5000}")) {
            String path = deadLetters(scene) + "/" + deadLetter(scene, "small");
            String edit = "{\"body\": \"" + "x".repeat(3_000) + "\"}";

            assertThat(call(scene, "POST", path + "/redrive", edit).statusCode())
                    .isEqualTo(200);
            assertThat(call(scene, "POST", path + "/redrive", edit).statusCode())
                    .isEqualTo(200);

            assertThat(call(scene, "POST", path + "/redrive", edit).statusCode())
                    .isEqualTo(507);
            assertThat(call(scene, "POST", path + "/retry", "{}").statusCode()).isEqualTo(200);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"{}", "{\"TIMER_DELAY_MS\": \"3600000\"}"})
    void aRetryWithAnEditedBodyCountsForWhoeverEditsIt(String properties) throws Exception {
        try (Scene scene = scene("{'storedBytes': 5000}")) {
            String path = deadLetters(scene) + "/" + deadLetter(scene, "small") + "/retry";
            String edit = "{\"body\": \"" + "x".repeat(3_000) + "\", \"properties\": " + properties + "}";
            server.admin("POST", "/topics/" + scene.topic + "/purge", "");

            assertThat(call(scene, "POST", path, edit).statusCode()).isEqualTo(200);
            assertThat(call(scene, "POST", path, edit).statusCode()).isEqualTo(200);

            assertThat(call(scene, "POST", path, edit).statusCode()).isEqualTo(507);
            assertThat(call(scene, "POST", path, "{}").statusCode()).isEqualTo(200);
            await().until(() -> used(scene, "storedBytes") > 6_000);
            if (properties.equals("{}")) {
                server.admin("POST", "/topics/%RETRY%" + scene.group + "/purge", "");
                await().until(() -> used(scene, "storedBytes") == 0);
            }
        }
    }

    @Test
    void aBulkRedriveCountsForWhoeverStartsIt() throws Exception {
        try (Scene scene = scene("{'storedBytes': 5000}")) {
            String id = "\"" + deadLetter(scene, "x".repeat(3_000)) + "\"";
            String ids = "{\"ids\": [" + String.join(",", id, id, id) + "]}";

            assertThat(call(scene, "POST", deadLetters(scene) + "/redrive", ids).statusCode())
                    .isEqualTo(202);

            JsonNode job = await().until(
                            () -> server.admin("GET", "/jobs", "").at("/items/0"),
                            newest -> newest.path("done").asInt()
                                            + newest.path("failed").asInt()
                                    == 3);
            assertThat(job.path("done").asInt()).isEqualTo(2);
            assertThat(job.path("failures").toString()).contains("quota");
            await().until(() -> used(scene, "storedBytes") > 6_000);
        }
    }

    @Test
    void aScheduleCountsForWhoeverHasLastStoredIt() throws Exception {
        try (Scene scene = scene("{'storedBytes': 5000}");
                Scene other = scene("{'storedBytes': 1000000}")) {
            String path = "/schedules/" + scene.topic;
            String schedule = "{\"topic\": \"" + scene.topic + "\", \"body\": \"" + "x".repeat(3_000) + "\", ";
            String yearly = schedule + "\"every\": \"365d\", \"paused\": true}";
            assertThat(call(scene, "PUT", path, yearly).statusCode()).isLessThan(300);

            assertThat(call(scene, "POST", path + "/run", "").statusCode()).isEqualTo(200);
            server.admin("POST", path + "/run", "");
            assertThat(call(scene, "POST", path + "/run", "").statusCode()).isEqualTo(507);

            call(scene, "PUT", path, schedule + "\"every\": \"1s\", \"paused\": false}");
            await().until(() -> server.admin("GET", path, "").at("/waiting").isTextual());
            assertThat(server.admin("GET", path, "").toString())
                    .contains("quota")
                    .doesNotContain(scene.user.accessKey());
            server.admin("POST", path + "/pause", "");
            assertThat(scene.take(scene.topic).toString()).contains("xxx").doesNotContain(scene.user.accessKey());
            assertThat(messages(scene)).isEqualTo(2);

            assertThat(call(other, "PUT", path, yearly).statusCode()).isLessThan(300);
            assertThat(call(scene, "POST", path + "/run", "").statusCode()).isEqualTo(200);
            await().until(() -> used(other, "storedBytes") > 3_000);
            server.admin("DELETE", path, "");
        }
    }

    private static String deadLetters(Scene scene) {
        return "/groups/" + scene.group + "/dead-letters";
    }

    /** Returns the id of a new dead letter that the user may manage. */
    private static String deadLetter(Scene scene, String body) {
        scene.grant("group", scene.group, "receive', 'manage");
        server.admin("PUT", "/groups/" + scene.group, "{'retriesMax': 0}");
        scene.publish(body);
        server.admin("POST", "/leases/" + scene.take(scene.topic).path("lease").asText() + "/give-back", "");
        await().until(() -> call(scene, "GET", deadLetters(scene), "").statusCode() == 200);
        return await().until(() -> server.admin("GET", deadLetters(scene), "").findValue("id"), id -> id != null)
                .asText();
    }

    private static int delayed(Scene scene) {
        return server.admin("GET", "/timed-messages?topic=" + scene.topic, "")
                .path("items")
                .size();
    }

    @Test
    void aDelayedMessageCountsAcrossARestartUntilAnotherUserCancelsIt(@TempDir Path other) throws Exception {
        var user = new Credentials("shop", "secret-of-shop");
        Map<String, String> timer =
                Map.of("UNIQ_KEY", "late", "TIMER_DELAY_MS", "864000000", "__TERN_PAYER", "orders x");
        ToLongFunction<SecuredServer> stored = own -> own.admin("GET", "/users/shop/quota", "")
                .at("/used/storedBytes")
                .asLong();
        try (var first = new SecuredServer(other);
                var client = new RemotingClient(first, user)) {
            first.admin("PUT", "/users/shop", "{'role': 'operator', 'secret': 'secret-of-shop'}");
            first.admin("PUT", "/quotas/default", "{'storedBytes': 200000}");
            assertThat(client.send(RequestCode.SEND_MESSAGE_V2, "orders", 0, timer, LARGE))
                    .isZero();
            await().until(() -> stored.applyAsLong(first) > LARGE.length());
            // Only a measurement frees the second topic, and each one saves what is due.
            assertThat(send(client, "scratch", LARGE)).isZero();
            await().until(() -> stored.applyAsLong(first) > 2L * LARGE.length());
            first.admin("DELETE", "/topics/scratch", "");
            await().until(() -> stored.applyAsLong(first) < 2L * LARGE.length());
        }
        try (var second = new SecuredServer(other)) {
            assertThat(stored.applyAsLong(second)).isGreaterThan(LARGE.length());
            assertThat(second.admin("GET", "/timed-messages?topic=orders", "").toString())
                    .contains("late")
                    .doesNotContain("PAYER");
            var delayed = second.adminClient.admin().delayed("orders");
            delayed.cancel(delayed.next(1).get(0));
            await().until(() -> stored.applyAsLong(second) == 0);
        }
    }

    @Test
    void onlyWhatIsStoredCounts() throws Exception {
        try (Scene scene = scene("{'storedBytes': 10000}")) {
            server.admin("PUT", "/topics/" + scene.topic, "{'attributes': {'deduplication.window': '1h'}}");
            var queue = scene.closeLater(server.client(scene.user));
            var message = io.ternmq.Message.to(scene.topic).body("x".repeat(3_000));

            for (int i = 0; i < 5; i++) {
                queue.send(message.id("same"));
                queue.send(message.delay(Duration.ofDays(30)).replacing("job"));
            }

            awaitStored(scene, 2);
        }
    }

    @Test
    void aRescheduledMessageStillCountsForItsSender() {
        try (Scene scene = scene("{'storedBytes': 1000000}")) {
            var queue = scene.closeLater(server.client(scene.user));
            var later =
                    io.ternmq.Message.to(scene.topic).body("x".repeat(3_000)).delay(Duration.ofDays(30));
            for (int i = 0; i < 3; i++) {
                queue.send(later);
            }
            var delayed = queue.admin().delayed(scene.topic);
            var entries = delayed.next(3);

            assertThat(delayed.move(entries.get(0), Instant.now().plus(Duration.ofDays(60))))
                    .isTrue();
            assertThat(delayed.move(entries.get(1), Instant.EPOCH)).isTrue();
            queue.send(later);
            awaitStored(scene, 4);

            assertThat(Transport.http(scene, scene.topic, token(scene)).get().join())
                    .contains("xxx");
            assertThat(queue.admin().delayed(scene.topic).next(4)).allMatch(delayed::cancel);
            awaitStored(scene, 1);
            server.admin("POST", "/topics/" + scene.topic + "/purge", "");
            await().until(() -> used(scene, "storedBytes") == 0);
        }
    }

    @Test
    void aResentMessageCountsForWhoeverResendsIt() throws Exception {
        try (Scene scene = scene("{'storedBytes': 5000}")) {
            String path = "/topics/" + scene.topic + "/messages/"
                    + scene.publish("small").path("id").asText() + "/resend";
            String edit = "{\"body\": \"" + "x".repeat(3_000) + "\"}";

            assertThat(call(scene, "POST", path, edit).statusCode()).isLessThan(300);
            assertThat(call(scene, "POST", path, edit).statusCode()).isLessThan(300);

            assertThat(call(scene, "POST", path, edit).body()).contains("quota");
            awaitStored(scene, 2);
        }
    }

    @Test
    void aResendCannotNameAnotherUserAsItsPayer() throws Exception {
        try (Scene scene = scene("{}");
                Scene other = scene("{'storedBytes': 1000000}")) {
            String path = "/topics/" + scene.topic + "/messages/"
                    + scene.publish(LARGE).path("id").asText() + "/resend";
            String edit = "{\"properties\": {\"__TERN_PAYER\": \"" + other.topic + " " + other.user.accessKey()
                    + "\", \"TIMER_DELAY_MS\": \"3600000\"}}";

            assertThat(call(scene, "POST", path, edit).statusCode()).isLessThan(300);
            assertThat(post(other, other.topic, "x".repeat(3_000)).statusCode()).isEqualTo(201);

            assertThat(await().until(() -> used(other, "storedBytes"), bytes -> bytes > 0))
                    .isLessThan(LARGE.length());
        }
    }

    /** Each message has a body of 3,000 bytes. */
    private static void awaitStored(Scene scene, int count) {
        await().until(() -> used(scene, "storedBytes"), bytes -> bytes > count * 3_000L && bytes < count * 3_350L);
    }

    @Test
    void quotasAndTheirUseSurviveARestart(@TempDir Path other) throws Exception {
        var user = new Credentials("shop", "secret-of-shop");
        try (var first = new SecuredServer(other);
                var client = new RemotingClient(first, user)) {
            first.admin("PUT", "/users/shop", "{'role': 'operator', 'secret': 'secret-of-shop'}");
            first.admin("PUT", "/quotas/default", "{'storedBytes': 200000}");
            assertThat(send(client, "orders", LARGE)).isZero();
            assertThat(send(client, "scratch", LARGE)).isZero();
            LongSupplier stored = () -> first.admin("GET", "/users/shop/quota", "")
                    .at("/used/storedBytes")
                    .asLong();
            await().until(() -> stored.getAsLong() > 2L * LARGE.length());
            first.admin("DELETE", "/topics/scratch", "");
            await().until(() -> stored.getAsLong() < 2L * LARGE.length());
            first.admin("PUT", "/quotas/default", "{'storedBytes': 50000}");
        }
        try (var second = new SecuredServer(other);
                var client = new RemotingClient(second, user)) {
            JsonNode used = second.admin("GET", "/users/shop/quota", "").path("used");
            assertThat(used.path("partitions").asLong()).isEqualTo(1);
            assertThat(used.path("storedBytes").asLong()).isGreaterThan(LARGE.length());
            await().until(() -> send(client, "orders", "more") == ResponseCode.SERVICE_NOT_AVAILABLE);
            assertThat(send(second.adminRemoting, "orders", LARGE)).isZero();
            assertThat(send(second.adminRemoting, "orders", LARGE))
                    .as("the default quota spares administrators")
                    .isZero();
        }
    }

    @Test
    void aQuotaNeedsAUser(@TempDir Path other) throws Exception {
        try (var plain = ServerFixture.start(other)) {
            var tern = new CommandRun();
            assertThat(tern.run(
                            "user",
                            "quota",
                            "--default",
                            "--connections",
                            "1",
                            "--connect",
                            plain.address(),
                            "--timeout",
                            "60s"))
                    .isEqualTo(1);
            assertThat(tern.err()).contains("users: none");
        }
    }

    @Test
    void kafkasAdminSetsTheQuotasOfAUserAndOfTheDefaultUser() throws Exception {
        try (Scene scene = scene("{'partitions': 7}")) {
            Admin kafka = scene.closeLater(Admin.create(kafka(server.admin)));
            ClientQuotaEntity user = entity("user", scene.user.accessKey());
            ClientQuotaEntity everyone = entity("user", null);

            alter(kafka, everyone, "consumer_byte_rate", 1e12);
            alter(kafka, user, "producer_byte_rate", 2048.0);
            kafka.alterClientQuotas(
                            List.of(new ClientQuotaAlteration(user, List.of(new Op("connections", 1.0)))),
                            new AlterClientQuotasOptions().validateOnly(true))
                    .all()
                    .get();

            assertThat(describe(kafka, ClientQuotaFilterComponent.ofEntity("user", scene.user.accessKey())))
                    .isEqualTo(Map.of(user, Map.of("producer_byte_rate", 2048.0, "partitions", 7.0)));
            assertThat(describe(kafka, ClientQuotaFilterComponent.ofDefaultEntity("user")))
                    .isEqualTo(Map.of(everyone, Map.of("consumer_byte_rate", 1e12)));
            assertThat(describe(kafka, ClientQuotaFilterComponent.ofEntityType("user")))
                    .containsKeys(user, everyone);
            assertThat(describe(kafka, ClientQuotaFilterComponent.ofEntityType("client-id")))
                    .isEmpty();
            assertThat(quota(scene).path("limits").toString())
                    .isEqualTo("{\"bytesIn\":2048,\"bytesOut\":1000000000000,\"partitions\":7}");

            alter(kafka, user, "consumer_byte_rate", (double) Long.MAX_VALUE);
            assertThat(quota(scene).path("limits").has("bytesOut")).isFalse();
            alter(kafka, everyone, "consumer_byte_rate", null);
            assertThat(describe(kafka, ClientQuotaFilterComponent.ofDefaultEntity("user")))
                    .isEmpty();

            alter(kafka, entity("user", "ahead-of-its-credential"), "connections", 3.0);
            assertThat(server.admin("DELETE", "/users/ahead-of-its-credential", "")
                            .path("hasSecret")
                            .asBoolean())
                    .isFalse();
            server.admin("PUT", "/users/ahead-of-its-credential", "{}");
            assertThat(server.admin("GET", "/users/ahead-of-its-credential/quota", "")
                            .path("own"))
                    .isEmpty();

            assertThatThrownBy(() -> alter(kafka, entity("client-id", "app"), "producer_byte_rate", 1.0))
                    .hasMessageContaining("only a user or the default user");
            assertThatThrownBy(() -> alter(kafka, user, "request_percentage", 50.0))
                    .hasMessageContaining("request_percentage (expected: one of");
            assertThatThrownBy(() -> alter(kafka, user, "producer_byte_rate", 0.5))
                    .hasMessageContaining("a whole number");

            Admin own = scene.closeLater(Admin.create(kafka(scene.user)));
            assertThat(describe(own, ClientQuotaFilterComponent.ofEntityType("user")))
                    .containsOnlyKeys(user);
            assertThatThrownBy(() -> alter(own, user, "partitions", null))
                    .hasCauseInstanceOf(ClusterAuthorizationException.class);
        }
    }

    @Test
    void theCommandChangesOnlyTheLimitsThatItNames() {
        try (Scene scene = scene("{'partitions': 7, 'bytesOut': 5000}")) {
            var tern = new CommandRun();
            String name = scene.user.accessKey();

            assertThat(run(tern, name, "--bytes-in", "10MiB", "--bytes-out", "default", "--connections", "unlimited"))
                    .as(tern::err)
                    .isZero();

            assertThat(quota(scene).path("own").toString())
                    .isEqualTo("{\"bytesIn\":10485760,\"connections\":0,\"partitions\":7}");
            assertThat(run(tern)).isZero();
            assertThat(tern.out()).containsPattern(name + " +bytes-in +10MiB/s +0B/s");
            assertThat(run(tern, name, "--partitions", "1k")).isEqualTo(2);
            assertThat(tern.err()).contains("--partitions: '1k' (expected: a number from 1, unlimited or default)");
            assertThat(run(tern, "nobody", "--partitions", "1")).isNotZero();
            assertThat(tern.err()).contains("nobody (expected: one that exists)");
            assertThat(run(tern, server.admin.accessKey(), "--connections", "1"))
                    .isNotZero();
            assertThat(tern.err()).contains("must always be able to connect");
            assertThat(server.admin("GET", "/audit", "").toString()).contains("user quota", "bytes-in 10485760");
        }
    }

    private static int run(CommandRun tern, String... arguments) {
        List<String> all = new ArrayList<>(List.of("user", "quota"));
        all.addAll(List.of(arguments));
        all.addAll(List.of("--credentials", data.resolve("admin.credentials").toString()));
        all.addAll(List.of("--connect", server.fixture.address(), "--timeout", "60s"));
        return tern.run(all.toArray(String[]::new));
    }

    private static Scene scene(String quota) {
        var scene = new Scene(server, Scene.Right.GRANTED);
        scene.grant("topic", "topic*", "send', 'receive', 'manage");
        scene.grant("group", "*", "receive");
        setQuota(scene, quota);
        return scene;
    }

    private static void setQuota(Scene scene, String quota) {
        server.admin("PUT", scene.userPath() + "/quota", quota);
    }

    private static JsonNode quota(Scene scene) {
        return server.admin("GET", scene.userPath() + "/quota", "");
    }

    private static long used(Scene scene, String kind) {
        return quota(scene).path("used").path(kind).asLong(-1);
    }

    private static long messages(Scene scene) {
        return server.admin("GET", "/topics/" + scene.topic, "")
                .path("messages")
                .asLong(-1);
    }

    private static void awaitProblem(String limit, Scene scene) {
        await().until(() -> server.admin("GET", "/problems", "").path("items").findParents("subject").stream()
                .anyMatch(problem -> problem.path("subject").asText().equals(limit)
                        && problem.path("user").asText().equals(scene.user.accessKey())));
    }

    private static String token(Scene scene) {
        return scene.newToken().path("token").asText();
    }

    private static HttpResponse<String> post(Scene scene, String topic, String body) throws Exception {
        return call(scene, "POST", "/topics/" + topic + "/messages", body);
    }

    private static HttpResponse<String> call(Scene scene, String method, String path, String body) throws Exception {
        return server.userHttp.send(
                server.request(method, path, body)
                        .header("Authorization", "Bearer " + token(scene))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private static RemotingClient remoting(Scene scene) {
        return scene.closeLater(new RemotingClient(server, scene.user));
    }

    private static int send(RemotingClient client, String topic, String body) {
        return client.send(RequestCode.SEND_MESSAGE_V2, topic, 0, Map.of(), body);
    }

    private static String grpcSend(Scene scene) throws GeneralSecurityException {
        var message = Message.newBuilder()
                .setTopic(Resource.newBuilder().setName(scene.topic))
                .setSystemProperties(
                        SystemProperties.newBuilder().setMessageId("id").setMessageType(MessageType.NORMAL))
                .setBody(ByteString.copyFromUtf8("more"));
        try (var client = new GrpcClient(server, scene.user)) {
            return client.call(
                    MessagingServiceGrpc.getSendMessageMethod(),
                    SendMessageRequest.newBuilder().addMessages(message).build());
        }
    }

    private static MqttClient mqtt(Scene scene, String clientId) throws IOException {
        return scene.closeLater(new MqttClient(server)).connect(scene.user, clientId, false);
    }

    private static <T> Future<T> async(Callable<T> work) {
        var task = new FutureTask<>(work);
        new Thread(task).start();
        return task;
    }

    private static Map<String, Object> kafka(Credentials user) {
        return new HashMap<>(Map.of(
                "bootstrap.servers",
                "127.0.0.1:" + server.fixture.server().kafkaPort(),
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "PLAIN",
                "sasl.jaas.config",
                PlainLoginModule.class.getName() + " required username=\"" + user.accessKey() + "\" password=\""
                        + user.secretKey() + "\";"));
    }

    private static KafkaProducer<String, String> producer(Scene scene) {
        return scene.closeLater(new KafkaProducer<>(kafka(scene.user), new StringSerializer(), new StringSerializer()));
    }

    private static double metric(Map<MetricName, ? extends Metric> metrics, String name) {
        return metrics.entrySet().stream()
                .filter(metric -> metric.getKey().name().equals(name))
                .mapToDouble(metric -> (Double) metric.getValue().metricValue())
                .max()
                .orElseThrow();
    }

    private static ClientQuotaEntity entity(String type, @Nullable String name) {
        return new ClientQuotaEntity(Collections.singletonMap(type, name));
    }

    /** @param value null to remove the key */
    private static void alter(Admin kafka, ClientQuotaEntity entity, String key, @Nullable Double value)
            throws Exception {
        kafka.alterClientQuotas(List.of(new ClientQuotaAlteration(entity, List.of(new Op(key, value)))))
                .all()
                .get();
    }

    private static Map<ClientQuotaEntity, Map<String, Double>> describe(Admin kafka, ClientQuotaFilterComponent filter)
            throws Exception {
        return kafka.describeClientQuotas(ClientQuotaFilter.containsOnly(List.of(filter)))
                .entities()
                .get();
    }
}
