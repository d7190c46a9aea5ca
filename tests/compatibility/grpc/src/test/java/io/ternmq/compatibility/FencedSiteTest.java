package io.ternmq.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.producer.Producer;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Official clients that know both sites follow a planned switch. RocketMQ's ask for routes only every 30 s. */
@Tag("soak")
class FencedSiteTest {
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    @TempDir
    private Path store;

    private final Set<String> byGrpc = ConcurrentHashMap.newKeySet();
    private final Set<String> byRemoting = ConcurrentHashMap.newKeySet();
    private final Set<String> byMqtt = ConcurrentHashMap.newKeySet();

    @Test
    void rocketMqsAndMqttClientsLeaveTheFencedSite() throws Exception {
        try (var first = ServerProcess.start(Map.of(
                        "backup.destination",
                        store.toString(),
                        "backup.continuous",
                        "true",
                        "mqtt.port",
                        ServerProcess.OWN_PORT));
                var second = ServerProcess.start(
                        Map.of("standby.source", store.toString(), "mqtt.port", ServerProcess.OWN_PORT));
                var clients = new GrpcClients(first)) {
            String topic = clients.topic("orders");
            String nameServers = first.address() + ";" + second.address();
            ClientConfiguration endpoints = ClientConfiguration.newBuilder()
                    .setEndpoints(first.grpcAddress() + ";" + second.grpcAddress())
                    .enableSsl(false)
                    .setRequestTimeout(GrpcClients.REQUEST_TIMEOUT)
                    .build();
            Producer grpc = clients.opened(GrpcClients.PROVIDER
                    .newProducerBuilder()
                    .setClientConfiguration(endpoints)
                    .build());
            consumeByGrpc(clients, endpoints, topic);
            DefaultMQProducer remoting = remotingProducer(clients, nameServers);
            consumeByRemoting(clients, nameServers, topic);
            MqttClient mqtt = mqttClient(clients, first, second);

            for (String phase : List.of("before", "after")) {
                if (phase.equals("after")) {
                    Waiting.soon().until(() -> promote(second));
                }
                Waiting.within(PATIENCE).ignoreExceptions().untilAsserted(() -> {
                    var _ = grpc.send(GrpcClients.plain(topic, "grpc-" + phase));
                    remoting.send(new Message(topic, ("remoting-" + phase).getBytes(UTF_8)));
                    mqtt.publish("meters/1", phase.getBytes(UTF_8), 1, false);
                    assertThat(byGrpc).contains("grpc-" + phase, "remoting-" + phase);
                    assertThat(byRemoting).contains("grpc-" + phase, "remoting-" + phase);
                    assertThat(byMqtt).contains(phase);
                });
            }

            first.stop();
            first.startAgain(Map.of("standby.source", store.toString()));
            for (int count = 0; count < 3; count++) { // in case a client begins with a random address
                Producer late = clients.opened(GrpcClients.PROVIDER
                        .newProducerBuilder()
                        .setClientConfiguration(endpoints)
                        .setTopics(topic)
                        .build());
                var _ = late.send(GrpcClients.plain(topic, "late"));
            }
        }
    }

    private static boolean promote(ServerProcess standby) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(standby.launcher());
        String data = standby.log().resolveSibling("data").toString();
        command.addAll(List.of("standby", "promote", "--planned", "--data", data));
        var builder = new ProcessBuilder(command).redirectErrorStream(true);
        return builder.redirectOutput(ProcessBuilder.Redirect.DISCARD).start().waitFor() == 0;
    }

    private void consumeByGrpc(GrpcClients clients, ClientConfiguration endpoints, String topic) throws Exception {
        var _ = clients.opened(GrpcClients.PROVIDER
                .newPushConsumerBuilder()
                .setClientConfiguration(endpoints)
                .setConsumerGroup(clients.group("grpc", false, 16))
                .setSubscriptionExpressions(Map.of(topic, FilterExpression.SUB_ALL))
                .setMessageListener(message -> {
                    byGrpc.add(UTF_8.decode(message.getBody()).toString());
                    return ConsumeResult.SUCCESS;
                })
                .build());
    }

    private static DefaultMQProducer remotingProducer(GrpcClients clients, String nameServers) throws Exception {
        var producer = new DefaultMQProducer("producers");
        producer.setNamesrvAddr(nameServers);
        producer.setInstanceName(GrpcClients.unique("producer"));
        producer.start();
        var _ = clients.opened((AutoCloseable) producer::shutdown);
        return producer;
    }

    private void consumeByRemoting(GrpcClients clients, String nameServers, String topic) throws Exception {
        var consumer = new DefaultMQPushConsumer("remoting");
        consumer.setNamesrvAddr(nameServers);
        consumer.setInstanceName(GrpcClients.unique("consumer"));
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe(topic, "*");
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            messages.forEach(message -> byRemoting.add(new String(message.getBody(), UTF_8)));
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        consumer.start();
        var _ = clients.opened((AutoCloseable) consumer::shutdown);
    }

    private MqttClient mqttClient(GrpcClients clients, ServerProcess first, ServerProcess second) throws Exception {
        String[] addresses = {"tcp://127.0.0.1:" + first.mqttPort(), "tcp://127.0.0.1:" + second.mqttPort()};
        var options = new MqttConnectOptions();
        options.setServerURIs(addresses);
        options.setCleanSession(false);
        options.setAutomaticReconnect(true);
        options.setMaxReconnectDelay(1_000);
        var client = new MqttClient(addresses[0], "device", new MemoryPersistence());
        client.setTimeToWait(10_000);
        client.connect(options);
        client.subscribe("meters/#", 1, (name, message) -> byMqtt.add(new String(message.getPayload(), UTF_8)));
        var _ = clients.opened((AutoCloseable) () -> {
            client.disconnectForcibly();
            client.close();
        });
        return client;
    }
}
