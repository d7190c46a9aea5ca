package io.ternmq.spring.boot.actuate;

import io.ternmq.spring.boot.TernMQAutoConfiguration;
import io.ternmq.spring.listener.TernListenerRegistry;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;

/** Registers the endpoint if the application exposes it. */
@AutoConfiguration(after = TernMQAutoConfiguration.class)
@ConditionalOnClass(ConditionalOnAvailableEndpoint.class)
public final class EndpointAutoConfiguration {

    EndpointAutoConfiguration() {}

    @Bean
    @ConditionalOnAvailableEndpoint
    ListenersEndpoint ternListenersEndpoint(TernListenerRegistry registry) {
        return new ListenersEndpoint(registry);
    }
}
