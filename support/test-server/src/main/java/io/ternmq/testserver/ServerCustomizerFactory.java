package io.ternmq.testserver;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.TestContextAnnotationUtils;

/** Adds a server to the application context of a Spring test that has {@link WithTernServer}. */
final class ServerCustomizerFactory implements ContextCustomizerFactory {
    private static final String NAME = "ternTestServer";
    private static final List<String> KAFKA_PROPERTIES = List.of(
            "spring.kafka.bootstrap-servers",
            "spring.embedded.kafka.brokers",
            "spring.cloud.stream.kafka.binder.brokers",
            "spring.cloud.stream.kafka.streams.binder.brokers");

    /** These take precedence over the common address, and would lead a test to the application's real cluster. */
    private static final List<String> KAFKA_OVERRIDES = List.of(
            "spring.kafka.producer.bootstrap-servers",
            "spring.kafka.consumer.bootstrap-servers",
            "spring.kafka.streams.bootstrap-servers");

    @Override
    public @Nullable ContextCustomizer createContextCustomizer(
            Class<?> test, List<ContextConfigurationAttributes> attributes) {
        WithTernServer wanted = TestContextAnnotationUtils.findMergedAnnotation(test, WithTernServer.class);
        return wanted == null ? null : new Customizer(wanted);
    }

    /** Part of the context's cache key, so tests with equal annotations share a server. */
    private record Customizer(WithTernServer wanted) implements ContextCustomizer {
        @Override
        public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration merged) {
            var parent = context.getParent();
            TernTestServer server = parent != null && parent.containsBean(NAME)
                    ? parent.getBean(NAME, TernTestServer.class)
                    : start(context);
            context.getEnvironment().getPropertySources().addFirst(new MapPropertySource(NAME, properties(server)));
        }

        private TernTestServer start(ConfigurableApplicationContext context) {
            var beans = (DefaultSingletonBeanRegistry) context.getBeanFactory();
            TernTestServer server = TernTestServer.builder()
                    .topics(resolve(wanted.topics(), context.getEnvironment()))
                    .partitions(wanted.partitions())
                    .settings(resolve(wanted.settings(), context.getEnvironment()))
                    .start();
            beans.registerSingleton(NAME, server);
            // Registered first, so destroyed last: clients can flush and leave their groups.
            beans.registerDisposableBean(NAME, server::close);
            return server;
        }

        private static String[] resolve(String[] values, Environment environment) {
            return Arrays.stream(values)
                    .map(environment::resolveRequiredPlaceholders)
                    .toArray(String[]::new);
        }

        private Map<String, Object> properties(TernTestServer server) {
            Map<String, Object> properties = new LinkedHashMap<>();
            properties.put("ternmq.address", server.address());
            properties.put("rocketmq.name-server", server.nameServer());
            properties.put("spring.cloud.stream.rocketmq.binder.name-server", server.nameServer());
            if (server.ports().kafka() != 0) {
                Stream.of(KAFKA_PROPERTIES, KAFKA_OVERRIDES, List.of(wanted.bootstrapServersProperty()))
                        .flatMap(List::stream)
                        .forEach(key -> properties.put(key, server.bootstrapServers()));
            }
            if (server.ports().mqtt() != 0) {
                properties.put("ternmq-test.mqtt-url", server.mqttUrl());
            }
            if (server.ports().grpc() != 0) {
                properties.put("ternmq-test.grpc-endpoints", server.grpcEndpoints());
            }
            if (server.ports().http() != 0) {
                properties.put("ternmq-test.http-url", server.httpUrl());
            }
            return properties;
        }
    }
}
