package io.ternmq.tests.testserver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.testserver.TernTestServer;
import io.ternmq.testserver.WithTernServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@WithTernServer(topics = "shop.orders")
class PlainJUnitTest {
    private static final List<TernTestServer> OF_METHODS = new ArrayList<>();

    private final TernTestServer server;

    PlainJUnitTest(TernTestServer server) {
        this.server = server;
    }

    @AfterAll
    static void theServersOfMethodsAreClosed() {
        assertThat(OF_METHODS)
                .allSatisfy(closed -> assertThatIllegalStateException().isThrownBy(() -> closed.addTopics("late")));
    }

    @Test
    void createsTopicsWithTheirPartitionsAndSettings() throws Exception {
        server.addTopic("prices", 5, Map.of("cleanup.policy", "compact"));

        try (Admin admin = Admin.create(Map.of("bootstrap.servers", server.bootstrapServers()))) {
            var topics = admin.describeTopics(List.of("shop.orders", "prices"))
                    .allTopicNames()
                    .get();
            assertThat(topics.get("shop.orders").partitions()).hasSize(2);
            assertThat(topics.get("prices").partitions()).hasSize(5);
            var prices = new ConfigResource(ConfigResource.Type.TOPIC, "prices");
            var configs = admin.describeConfigs(List.of(prices)).all().get();
            assertThat(configs.get(prices).get("cleanup.policy").value()).isEqualTo("compact");
        }
    }

    @ParameterizedTest
    @CsvSource({"gzip", "snappy", "lz4", "zstd"})
    void acceptsEveryCodec(String codec) throws Exception {
        Map<String, Object> config = Map.of("bootstrap.servers", server.bootstrapServers(), "compression.type", codec);
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            assertThat(producer.send(new ProducerRecord<>(codec, "x".repeat(1_000)))
                            .get()
                            .offset())
                    .isZero();
        }
    }

    @Test
    @WithTernServer(settings = {"http.enabled=true", "grpc.enabled=true"})
    void aMethodGetsItsOwnServer(TernTestServer own) throws IOException {
        OF_METHODS.add(own);

        assertThat(own.grpcEndpoints()).startsWith("127.0.0.1:");
        try (InputStream metrics =
                URI.create(own.httpUrl() + "/metrics").toURL().openStream()) {
            assertThat(metrics).asString(StandardCharsets.UTF_8).contains("# TYPE");
        }
        assertThatIllegalStateException().isThrownBy(server::httpUrl).withMessageContaining("http.enabled=true");
    }

    @Test
    void keepsAGivenDataDirectory(@TempDir Path data) {
        var builder = TernTestServer.builder().topics("declared").settings("data.dir=" + data);
        try (TernTestServer first = builder.start()) {
            first.addTopics("kept");
        }
        try (TernTestServer second = builder.start()) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> second.addTopics("kept"))
                    .withMessageContaining("already exists");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "flush.mode, key=value",
        "flush.mod=sync, flush.mode",
        "kafka.partitions=0, kafka.partitions",
        "cluster.nodes=, standalone"
    })
    void rejectsAnInvalidSetting(String setting, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TernTestServer.builder().settings(setting).start())
                .withMessageContaining(message);
    }

    @Test
    void rejectsAnInvalidTopic() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TernTestServer.builder().topics("").start())
                .withMessageContaining("cannot create the topic ''");
    }

    @Test
    void keepsTheServerOffTheClassPath() {
        assertThatThrownBy(() -> Class.forName("io.ternmq.server.TernServer"))
                .isInstanceOf(ClassNotFoundException.class);
    }

    @Nested
    class NestedClass {
        @Test
        void sharesTheServer(TernTestServer nested) {
            assertThat(nested).isSameAs(server);
        }
    }
}
