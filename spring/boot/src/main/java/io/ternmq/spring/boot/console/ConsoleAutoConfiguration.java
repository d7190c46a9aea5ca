package io.ternmq.spring.boot.console;

import io.ternmq.TernMQ;
import io.ternmq.spring.boot.TernMQAutoConfiguration;
import io.ternmq.web.TernConsole;
import java.util.Optional;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;

/** Serves the console of the default queue, if {@code ternmq.console.enabled} is true. */
@AutoConfiguration(after = TernMQAutoConfiguration.class)
@ConditionalOnProperty(name = "ternmq.console.enabled", havingValue = "true")
@EnableConfigurationProperties(ConsoleProperties.class)
public final class ConsoleAutoConfiguration {

    private static final String CONSOLE = "io.ternmq.web.TernConsole";

    ConsoleAutoConfiguration() {}

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = CONSOLE)
    static final class Present {

        /** Always created eagerly, even with lazy initialization, because no other bean injects the console. */
        @Bean
        @Lazy(false)
        @ConditionalOnMissingBean
        TernConsole ternConsole(TernMQ queue, ConsoleProperties properties) {
            TernConsole.Builder console =
                    TernConsole.of(queue).host(properties.host()).port(properties.port());
            Optional.ofNullable(properties.token()).ifPresent(console::token);
            Optional.ofNullable(properties.directory()).ifPresent(console::directory);
            properties.hostNames().forEach(console::allowHostName);
            return console.start();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnMissingClass(CONSOLE)
    @Lazy(false)
    static final class Missing {

        Missing() {
            throw new IllegalStateException(
                    "ternmq.console.enabled: true without the console (expected: io.ternmq:ternmq-web on the class path)");
        }
    }
}
