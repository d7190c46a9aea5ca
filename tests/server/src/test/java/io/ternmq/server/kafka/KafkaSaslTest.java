package io.ternmq.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.kafka.api.MetadataApi;
import io.ternmq.kafka.api.SaslAuthenticateApi;
import io.ternmq.kafka.api.SaslHandshakeApi;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.tls.PemFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Logins and rights of Kafka's clients. */
class KafkaSaslTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final String SECRET = "the-secret";
    private static final String PASSWORD = "the-password";

    @TempDir
    private static Path folder;

    private static KafkaSetup server;
    private static PemFiles pem;

    @BeforeAll
    static void start() throws Exception {
        pem = PemFiles.make(folder, "localhost", System.currentTimeMillis());
        server = KafkaSetup.server(folder, 2, "tls.certificate=" + pem.certificate(), "tls.key=" + pem.key());
        String secret = " --secret-file " + Files.writeString(folder.resolve("secret"), SECRET);
        tern("user create root --role admin --save " + folder.resolve("root") + secret);
        for (String user : List.of("shop", "billing", "guessed")) {
            tern("user create " + user + secret);
        }
        tern("user create anna --role reader --password-file "
                + Files.writeString(folder.resolve("password"), PASSWORD));
        tern("grant add shop --send orders");
        tern("grant add billing --receive orders --group billing");
        try (Admin root = Admin.create(server.clientSettings(login("PLAIN", "root", SECRET)))) {
            root.createTopics(List.of(new NewTopic("orders", 1, (short) 1), new NewTopic("salaries", 1, (short) 1)))
                    .all()
                    .get();
        }
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static String tern(String commandLine) {
        return server.tern(commandLine, folder.resolve("root"));
    }

    static String[] login(String mechanism, String user, String password, String... more) {
        String module = mechanism.equals("PLAIN") ? "plain.PlainLoginModule" : "scram.ScramLoginModule";
        return Stream.concat(
                        Stream.of(
                                "security.protocol=SASL_PLAINTEXT",
                                "sasl.mechanism=" + mechanism,
                                "sasl.jaas.config=org.apache.kafka.common.security.%s required username=\"%s\" password=\"%s\";"
                                        .formatted(module, user, password)),
                        Stream.of(more))
                .toArray(String[]::new);
    }

    private static Set<String> topics(String... settings) throws Exception {
        try (Admin admin = Admin.create(server.clientSettings(settings))) {
            return admin.listTopics().names().get();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void aConsumerNeedsRightsOnItsGroupAndOnTheTopicsThatItCommits(String protocol) throws Exception {
        var orders = Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(0));
        var salaries = Map.of(new TopicPartition("salaries", 0), new OffsetAndMetadata(0));
        try (var other =
                server.consumer(login("PLAIN", "billing", SECRET, "group.id=payroll", "group.protocol=" + protocol))) {
            assertThatThrownBy(() -> other.commitSync(orders)).isInstanceOf(GroupAuthorizationException.class);
            assertThatThrownBy(() -> other.committed(orders.keySet())).isInstanceOf(GroupAuthorizationException.class);
            other.subscribe(List.of("orders"));
            assertThatThrownBy(() -> other.poll(Duration.ofMinutes(1))).isInstanceOf(GroupAuthorizationException.class);
        }
        try (var own =
                server.consumer(login("PLAIN", "billing", SECRET, "group.id=billing", "group.protocol=" + protocol))) {
            own.commitSync(orders);
            assertThatThrownBy(() -> own.commitSync(salaries)).isInstanceOf(TopicAuthorizationException.class);
            assertThatThrownBy(() -> own.committed(salaries.keySet())).isInstanceOf(TopicAuthorizationException.class);
        }
        try (Admin member = Admin.create(server.clientSettings(login("PLAIN", "billing", SECRET)));
                Admin stranger = Admin.create(server.clientSettings(login("PLAIN", "shop", SECRET)))) {
            assertThat(member.listGroups().all().get()).hasSize(1);
            assertThat(stranger.listGroups().all().get()).isEmpty();
            assertThatThrownBy(() -> member.deleteConsumerGroups(List.of("billing"))
                            .all()
                            .get())
                    .hasCauseInstanceOf(GroupAuthorizationException.class);
            assertThatThrownBy(() -> member.deleteConsumerGroupOffsets("billing", orders.keySet())
                            .all()
                            .get())
                    .hasCauseInstanceOf(GroupAuthorizationException.class);
            assertThatThrownBy(() -> stranger.describeConsumerGroups(List.of("billing"))
                            .all()
                            .get())
                    .hasCauseInstanceOf(GroupAuthorizationException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"})
    void aUserLogsInWithAndWithoutTlsAndSeesOnlyItsTopics(String mechanism) throws Exception {
        assertThat(topics(login(mechanism, "shop", SECRET))).containsExactly("orders");
        assertThat(topics(login(
                        mechanism,
                        "shop",
                        SECRET,
                        "security.protocol=SASL_SSL",
                        "ssl.truststore.type=PEM",
                        "ssl.truststore.location=" + pem.certificate())))
                .containsExactly("orders");
    }

    @ParameterizedTest
    @ValueSource(strings = {"PLAIN", "SCRAM-SHA-512"})
    void aWrongSecretAndAnUnknownUserGetTheSameError(String mechanism) {
        Set<String> messages = new HashSet<>();
        for (String user : List.of("shop", "nobody")) {
            assertThatThrownBy(() -> topics(login(mechanism, user, "wrong-secret")))
                    .cause()
                    .isInstanceOf(SaslAuthenticationException.class)
                    .satisfies(failure -> messages.add(failure.getMessage()));
        }
        assertThat(messages).singleElement().asString().contains("is wrong");
    }

    @Test
    void aLargeResponseArrivesWholeOverTls() throws Exception {
        String[] settings = login(
                "PLAIN",
                "root",
                SECRET,
                "security.protocol=SASL_SSL",
                "ssl.truststore.type=PEM",
                "ssl.truststore.location=" + pem.certificate());
        byte[] value = new byte[900_000];
        new Random(1).nextBytes(value);
        var partition = new TopicPartition("salaries", 0);
        try (var producer = server.producer(settings);
                var consumer = server.consumer(settings)) {
            long offset =
                    producer.send(new ProducerRecord<>("salaries", value)).get().offset();
            consumer.assign(List.of(partition));
            consumer.seek(partition, offset);

            assertThat(consumer.poll(PATIENCE).iterator().next().value()).isEqualTo(value);
        }
    }

    @Test
    void aPasswordWorksWithPlain() throws Exception {
        assertThat(topics(login("PLAIN", "anna", PASSWORD))).contains("orders", "salaries");
    }

    @Test
    void rightsHoldForProducingAndFetching() throws Exception {
        try (var shop = server.producer(login("SCRAM-SHA-256", "shop", SECRET));
                var billing = server.producer(login("SCRAM-SHA-256", "billing", SECRET))) {
            shop.send(new ProducerRecord<>("orders", new byte[1])).get();
            assertDenied(shop.send(new ProducerRecord<>("salaries", new byte[1])));
            assertDenied(shop.send(new ProducerRecord<>("absent", new byte[1])));
            assertDenied(billing.send(new ProducerRecord<>("orders", new byte[1])));
        }
        try (var billing = server.consumer(login("PLAIN", "billing", SECRET));
                var shop = server.consumer(login("PLAIN", "shop", SECRET))) {
            var partition = new TopicPartition("orders", 0);
            for (var consumer : List.of(billing, shop)) {
                consumer.assign(List.of(partition));
                consumer.seek(partition, 0);
            }
            assertThat(billing.poll(PATIENCE)).hasSize(1);
            assertThatThrownBy(() -> shop.poll(PATIENCE)).isInstanceOf(TopicAuthorizationException.class);
        }
    }

    @Test
    void administrationNeedsTheManageRightAndIsAudited() throws Exception {
        var orders = new ConfigResource(ConfigResource.Type.TOPIC, "orders");
        var change = List.of(new AlterConfigOp(new ConfigEntry("retention.ms", "1000"), AlterConfigOp.OpType.SET));
        try (Admin shop = Admin.create(server.clientSettings(login("PLAIN", "shop", SECRET)))) {
            shop.describeConfigs(List.of(orders)).all().get();
            assertThatThrownBy(shop.describeLogDirs(List.of(0)).allDescriptions()::get)
                    .hasCauseInstanceOf(ClusterAuthorizationException.class);
            assertThatThrownBy(shop.describeMetadataQuorum().quorumInfo()::get)
                    .hasCauseInstanceOf(ClusterAuthorizationException.class);
            assertThatThrownBy(shop.createTopics(List.of(new NewTopic("orders", 1, (short) 1)))
                            .all()::get)
                    .hasCauseInstanceOf(TopicExistsException.class);
            assertDenied(shop.createTopics(List.of(new NewTopic("salaries", 1, (short) 1)))
                    .all());
            assertDenied(shop.createTopics(List.of(new NewTopic("absent", 1, (short) 1)))
                    .all());
            assertDenied(shop.describeConfigs(List.of(new ConfigResource(ConfigResource.Type.TOPIC, "salaries")))
                    .all());
            assertDenied(shop.incrementalAlterConfigs(Map.of(orders, change)).all());
            assertDenied(
                    shop.incrementalAlterConfigs(Map.of(orders, change), new AlterConfigsOptions().validateOnly(true))
                            .all());
            assertDenied(shop.createPartitions(Map.of("orders", NewPartitions.increaseTo(2)))
                    .all());
            assertDenied(shop.deleteRecords(Map.of(new TopicPartition("orders", 0), RecordsToDelete.beforeOffset(-1)))
                    .all());
            assertDenied(shop.deleteTopics(List.of("orders")).all());
            assertDenied(shop.deleteTopics(List.of("absent")).all());
        }
        assertThat(tern("audit").lines())
                .anyMatch(line -> line.matches(".*root.*topic create.*salaries.*"))
                .anyMatch(line -> line.matches(".*shop.*topic delete.*orders.*"));
    }

    @Test
    void anIdleConnectionEndsWithItsSecret() throws IOException {
        tern("user create idle --secret-file " + folder.resolve("secret"));
        try (var client = handshake("PLAIN")) {
            assertThat(token(client, "\0idle\0" + SECRET).errorCode()).isEqualTo(KafkaError.NONE);

            tern("user set idle --secret-file " + Files.writeString(folder.resolve("new-secret"), "after-a-leak"));

            assertThat(client.awaitClose()).isZero();
        }
    }

    @Test
    void aClientThatHasNotFinishedItsLoginIsDisconnected() throws IOException {
        try (var client = handshake("SCRAM-SHA-256")) {
            assertThat(token(client, "n,,n=root,r=abc").errorCode()).isEqualTo(KafkaError.NONE);
            client.write(WireClient.frame(MetadataApi.API, 1, 0, new MetadataApi.Request(null, false, false, false)));
            assertThat(client.awaitClose()).isZero();
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "PLAIN|shop",
                "PLAIN|root~shop~the-secret",
                "SCRAM-SHA-256|p=tls-unique,,n=shop,r=abc",
                "SCRAM-SHA-256|n,a=root,n=shop,r=abc"
            })
    void aMalformedTokenEndsTheConnection(String mechanism, String token) throws IOException {
        try (var client = handshake(mechanism)) {
            assertThat(token(client, token.replace('~', '\0')).errorMessage()).startsWith("SASL token: malformed");
            assertThat(client.awaitClose()).isZero();
        }
    }

    @Test
    void aTokenNeedsAHandshakeAndTheHandshakeAKnownMechanism() throws IOException {
        try (var client = new WireClient(server.kafkaPorts().get(0))) {
            assertThat(client.call(SaslHandshakeApi.API, 1, new SaslHandshakeApi.Request("GSSAPI"))
                            .errorCode())
                    .isEqualTo(KafkaError.UNSUPPORTED_SASL_MECHANISM);
            assertThat(token(client, "\0shop\0" + SECRET).errorCode()).isEqualTo(KafkaError.ILLEGAL_SASL_STATE);
        }
    }

    @Test
    @Tag("slow")
    void guessesAreThrottledAndAudited() {
        await().atMost(PATIENCE).until(() -> {
            try (var client = handshake("SCRAM-SHA-256")) {
                String nonce = new String(token(client, "n,,n=guessed,r=abc").authBytes(), StandardCharsets.UTF_8)
                        .split(",", -1)[0];
                return token(client, "c=biws," + nonce + ",p=AAAA")
                        .errorMessage()
                        .startsWith("too many logins");
            }
        });
        await().atMost(PATIENCE)
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> tern("audit").lines().anyMatch(line -> line.matches(".*login failed.*guessed.*")));
    }

    private static WireClient handshake(String mechanism) throws IOException {
        var client = new WireClient(server.kafkaPorts().get(0));
        assertThat(client.call(SaslHandshakeApi.API, 1, new SaslHandshakeApi.Request(mechanism))
                        .errorCode())
                .isEqualTo(KafkaError.NONE);
        return client;
    }

    private static SaslAuthenticateApi.Response token(WireClient client, String token) throws IOException {
        return client.call(
                SaslAuthenticateApi.API, 2, new SaslAuthenticateApi.Request(token.getBytes(StandardCharsets.UTF_8)));
    }

    private static void assertDenied(Future<?> result) {
        assertThatThrownBy(result::get).hasCauseInstanceOf(TopicAuthorizationException.class);
    }
}
