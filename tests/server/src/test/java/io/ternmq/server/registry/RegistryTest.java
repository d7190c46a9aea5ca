package io.ternmq.server.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.Health;
import io.ternmq.Message;
import io.ternmq.TernMQ;
import io.ternmq.TernMQBuilder;
import io.ternmq.UnavailableException;
import io.ternmq.registry.RegistryAccess;
import io.ternmq.registry.RegistryRegistration;
import io.ternmq.registry.ServiceAddress;
import io.ternmq.registry.ServiceInstance;
import io.ternmq.server.ServerFixture;
import io.ternmq.tls.PemFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Servers and clients that find each other in a real registry. */
class RegistryTest {

    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @TempDir
    private Path folder;

    /** One life of a client, with the registry gone in between, and all servers replaced. */
    @ParameterizedTest
    @EnumSource
    void aRunningClientFollowsItsServersWhateverHappensToTheRegistry(RegistryProcess.Kind kind) throws Exception {
        List<String> received = new CopyOnWriteArrayList<>();
        try (RegistryProcess registry = RegistryProcess.start(kind, folder);
                TernMQ mq = TernMQ.open("tern+" + registry.address())) {
            mq.consumer("billing")
                    .on("orders", order -> received.add(order.text()))
                    .start();
            try (ServerFixture old = server(registry, "old")) {
                sendUntilReceived(mq, "first", received);
                registry.kill();
                sendUntilReceived(mq, "without a registry", received);
                registry.startEmpty();
                assertThat(old.server().isReady()).isTrue();
            }
            try (ServerFixture successor = server(registry, "new")) {
                sendUntilReceived(mq, "to the successor", received);
                try (TernMQ direct = TernMQ.open("tern://" + successor.address())) {
                    assertThat(direct.admin().topics()).contains("orders");
                }
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void whoHasTheCredentialsIsAnsweredAndOthersAreTold(RegistryProcess.Kind kind) throws Exception {
        try (RegistryProcess registry = RegistryProcess.start(kind, folder)) {
            String credentials = registry.secure();
            Path file = Files.writeString(folder.resolve("credentials"), credentials + "\n");
            String address = "tern+" + registry.address();
            try (ServerFixture server = server(registry, "data", "registry.credentials-file=" + file);
                    TernMQ mq = TernMQ.at(address)
                            .set("registry.credentials", credentials)
                            .open();
                    TernMQ stranger = TernMQ.at(address)
                            .set("registry.credentials", "root:wrong")
                            .open()) {
                await().atMost(PATIENCE)
                        .ignoreExceptions()
                        .untilAsserted(() -> assertThat(mq.admin().health()).isEqualTo(Health.UP));
                assertThat(server.server().isReady()).isTrue();
                assertThatThrownBy(() -> stranger.admin().topics())
                        .isInstanceOf(UnavailableException.class)
                        .hasMessageContaining(registry.address())
                        .hasMessageContaining(
                                kind == RegistryProcess.Kind.CONSUL ? "ACL not found" : "authentication failed");
            }
        }
    }

    @Test
    void logsInAgainWhenAChangeOfUsersInvalidatesEtcdsJwt() throws Exception {
        try (RegistryProcess etcd = RegistryProcess.startEtcdWithJwt(folder)) {
            Map<String, String> access = Map.of("registry.credentials", etcd.secure());
            AtomicInteger port = new AtomicInteger(1);
            ServiceAddress address = ServiceAddress.parse(etcd.address());
            RegistryRegistration registryRegistration = RegistryRegistration.start(
                    address,
                    RegistryAccess.read(access),
                    Duration.ofSeconds(3),
                    () -> new ServiceInstance("127.0.0.1", port.get(), true, Map.of()));
            try (registryRegistration) {
                await().atMost(PATIENCE).until(() -> etcd.hasKey("shop/127.0.0.1:1"));

                etcd.addUser("newcomer");
                port.set(2);

                await().atMost(PATIENCE).until(() -> etcd.hasKey("shop/127.0.0.1:2"));
            }
        }
    }

    @Test
    void serversAndClientsShowTheirCertificateWhereTheRegistryWantsOne() throws Exception {
        PemFiles pem = PemFiles.make(folder, "registry", System.currentTimeMillis());
        int port = RegistryProcess.freePort();
        String address = "consul://127.0.0.1:" + port + "/shop";
        String combined = "\uFEFF" + Files.readString(pem.certificate()) + Files.readString(pem.key());
        Path both = Files.writeString(folder.resolve("both.pem"), combined);
        Map<String, String> files = Map.of(
                "registry.tls-authorities", pem.certificate().toString(),
                "registry.tls-certificate", both.toString(),
                "registry.tls-key", both.toString());
        TernMQBuilder builder = TernMQ.at("tern+" + address);
        files.forEach(builder::set);
        String[] settings = Stream.concat(
                        Stream.of("registry.address=" + address),
                        files.entrySet().stream().map(file -> file.getKey() + "=" + file.getValue()))
                .toArray(String[]::new);
        try (RegistryProcess registry = RegistryProcess.startConsul(folder, port, pem);
                ServerFixture server = ServerFixture.start(folder.resolve("data"), settings);
                TernMQ mq = builder.open();
                TernMQ stranger = TernMQ.at("tern+" + address)
                        .set("registry.tls-authorities", pem.certificate().toString())
                        .open()) {
            await().atMost(PATIENCE)
                    .ignoreExceptions()
                    .untilAsserted(() -> assertThat(mq.admin().health()).isEqualTo(Health.UP));
            assertThat(server.server().isReady()).isTrue();
            assertThat(registry.address()).as("the port without encryption").isNotEqualTo(address);
            assertThatThrownBy(() -> stranger.admin().topics())
                    .isInstanceOf(UnavailableException.class)
                    .hasMessageContaining(address);
        }
    }

    private ServerFixture server(RegistryProcess registry, String name, String... settings) {
        return ServerFixture.start(
                folder.resolve(name),
                Stream.concat(Stream.of("registry.address=" + registry.address()), Stream.of(settings))
                        .toArray(String[]::new));
    }

    private static void sendUntilReceived(TernMQ mq, String text, List<String> received) {
        await().atMost(PATIENCE).ignoreExceptions().until(() -> {
            mq.send(Message.to("orders").body(text));
            return true;
        });
        await().atMost(PATIENCE).until(() -> received.contains(text));
    }
}
