package io.ternmq.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.RequestCode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Required TLS ends at the external ports, although the shards behind them reject plain text too. */
@Tag("soak")
class ExternalTlsTest {

    private static final String TOPIC = "secured";

    @Test
    void theExternalPortsServeTlsAndRejectPlainText() throws Exception {
        int port = ReservedPorts.take();
        var remoting = new DefaultMQProducer("producers");
        try (var server = ServerProcess.startBehind(port, Map.of("tls.required", "true"))) {
            remoting.setNamesrvAddr("127.0.0.1:" + port);
            remoting.setInstanceName(GrpcClients.unique("remoting"));
            remoting.setUseTLS(true);
            remoting.setSendMsgTimeout(15_000);
            remoting.start();
            Waiting.soon().ignoreExceptions().untilAsserted(() -> remoting.send(new Message(TOPIC, new byte[1])));

            try (var grpc = GrpcClients.PROVIDER
                    .newProducerBuilder()
                    .setClientConfiguration(ClientConfiguration.newBuilder()
                            .setEndpoints("127.0.0.1:" + (port - 1))
                            .setRequestTimeout(GrpcClients.REQUEST_TIMEOUT)
                            .enableSsl(true)
                            .build())
                    .setTopics(TOPIC)
                    .build()) {
                assertThat(grpc.send(GrpcClients.plain(TOPIC, "any")).getMessageId())
                        .isNotNull();
            }

            for (int each : List.of(port, port - 1)) {
                try (var plain = new RawConnection("127.0.0.1:" + each)) {
                    plain.write(RemotingCommand.createRequestCommand(RequestCode.GET_BROKER_CLUSTER_INFO, null));
                    plain.awaitClosed();
                }
            }
            assertThat(Files.readString(server.log())).contains("plain-text connection rejected");
        } finally {
            remoting.shutdown();
        }
    }
}
