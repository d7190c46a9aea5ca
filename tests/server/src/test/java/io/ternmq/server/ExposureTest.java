package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExposureTest {
    /** A proxy on the server's machine connects from the loopback address. */
    @Test
    void withAnExternalAddressLoopbackClientsAreNotTrusted(@TempDir Path folder) throws Exception {
        int port = NodePorts.find(1).get(0);
        try (var fixture = ServerFixture.start(
                        folder, "external.address=127.0.0.1:" + port, "external.port=" + port, "grpc.enabled=false");
                var mqtt = new MqttPackets(fixture.server().mqttPorts().get(0), 60_000)) {
            int httpPort = fixture.server().httpPorts().get(0);
            mqtt.send(MqttPackets.packet(MqttPackets.CONNECT, "MQTT", 4, 2, 0, 0, "stranger"));

            assertThat(List.of(
                            mqtt.answer().code(),
                            new HttpApi(httpPort, "").send("GET", "users", "").statusCode()))
                    .containsExactly(4, 401);
            String token = Files.readString(folder.resolve("http-token")).strip();
            assertThat(new HttpApi(httpPort, token).send("GET", "users", "").statusCode())
                    .isEqualTo(200);
        }
    }
}
