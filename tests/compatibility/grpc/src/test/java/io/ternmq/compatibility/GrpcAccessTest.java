package io.ternmq.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.rocketmq.acl.common.AclClientRPCHook;
import org.apache.rocketmq.acl.common.SessionCredentials;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientConfigurationBuilder;
import org.apache.rocketmq.client.apis.StaticSessionCredentialsProvider;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.message.MessageView;
import org.apache.rocketmq.client.apis.producer.Producer;
import org.apache.rocketmq.client.java.exception.ForbiddenException;
import org.apache.rocketmq.client.java.exception.UnauthorizedException;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.remoting.protocol.body.AclInfo;
import org.apache.rocketmq.remoting.protocol.body.UserInfo;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The official gRPC client on a server with users: with the right secret, a wrong one, none, and the right one without permission. */
class GrpcAccessTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private static ServerProcess server;

    @BeforeAll
    static void startServer() throws Exception {
        server = ServerProcess.start(Map.of("access", "required"));
        Properties kept = server.properties("admin.credentials");
        var hook = new AclClientRPCHook(new SessionCredentials(kept.getProperty("user"), kept.getProperty("secret")));
        var admin = new DefaultMQAdminExt(hook, 15_000);
        admin.setNamesrvAddr(server.address());
        admin.start();
        try {
            for (String topic : List.of("orders", "payments")) {
                admin.createAndUpdateTopicConfig(server.address(), new TopicConfig(topic, 1, 1));
            }
            admin.createUser(server.address(), UserInfo.of("shop", "shops-secret", "Normal"));
            grant(admin, "Topic:orders", List.of("Pub", "Sub"));
            grant(admin, "Group:billing", List.of("Sub"));
        } finally {
            admin.shutdown();
        }
    }

    private static void grant(DefaultMQAdminExt admin, String resource, List<String> actions) throws Exception {
        admin.createAcl(server.address(), AclInfo.of("User:shop", List.of(resource), actions, List.of(), "Allow"));
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    @Test
    void authenticatedClientSendsAndReceivesOnGrantedTopics() throws Exception {
        ClientConfiguration shop = configuration("shop", "shops-secret");
        try (Producer producer = producer(shop, "orders");
                var consumer = GrpcClients.PROVIDER
                        .newSimpleConsumerBuilder()
                        .setClientConfiguration(shop)
                        .setConsumerGroup("billing")
                        .setAwaitDuration(Duration.ofSeconds(5))
                        .setSubscriptionExpressions(Map.of("orders", FilterExpression.SUB_ALL))
                        .build()) {
            send(producer, "orders");
            List<MessageView> received = consumer.receive(1, TIMEOUT);
            assertThat(received).hasSize(1);
            consumer.ack(received.get(0));
        }
    }

    @Test
    void unauthorizedClientsAreRejectedWithTheReason() {
        assertThatThrownBy(() -> producer(configuration("shop", "another-secret"), "orders"))
                .hasRootCauseInstanceOf(UnauthorizedException.class)
                .rootCause()
                .hasMessageContaining("the signature of user 'shop' is wrong");
        assertThatThrownBy(() -> producer(configuration(null, ""), "orders"))
                .hasRootCauseInstanceOf(UnauthorizedException.class)
                .rootCause()
                .hasMessageContaining("no login");
        assertThatThrownBy(() -> producer(configuration("shop", "shops-secret"), "payments"))
                .hasRootCauseInstanceOf(ForbiddenException.class)
                .rootCause()
                .hasMessageContaining("the user 'shop' may not view the topic 'payments'");
    }

    private static Producer producer(ClientConfiguration configuration, String topic) throws Exception {
        return GrpcClients.PROVIDER
                .newProducerBuilder()
                .setClientConfiguration(configuration)
                .setTopics(topic)
                .build();
    }

    private static void send(Producer producer, String topic) throws Exception {
        var message = GrpcClients.PROVIDER
                .newMessageBuilder()
                .setTopic(topic)
                .setBody("hello".getBytes(UTF_8))
                .build();
        assertThat(producer.send(message).getMessageId()).isNotNull();
    }

    private static ClientConfiguration configuration(@Nullable String user, String secret) {
        ClientConfigurationBuilder builder = ClientConfiguration.newBuilder()
                .setEndpoints(server.grpcAddress())
                .setRequestTimeout(TIMEOUT)
                .enableSsl(false);
        if (user != null) {
            builder.setCredentialProvider(new StaticSessionCredentialsProvider(user, secret));
        }
        return builder.build();
    }
}
