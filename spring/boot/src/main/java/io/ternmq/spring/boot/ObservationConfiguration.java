package io.ternmq.spring.boot;

import io.micrometer.observation.ObservationRegistry;
import io.ternmq.spring.observation.ObservedListeners;
import io.ternmq.spring.observation.ObservedSends;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/** Observes sends and listeners if the application has an {@link ObservationRegistry}, which the actuator provides. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnProperty(name = "ternmq.observation.enabled", matchIfMissing = true)
final class ObservationConfiguration {

    /** Runs as the last send interceptor, so that it sees each message in the form in which it is sent. */
    @Bean
    @Order(Ordered.LOWEST_PRECEDENCE)
    ObservedSends ternObservedSends(ObjectProvider<ObservationRegistry> registry) {
        return new ObservedSends(registry.getIfUnique(() -> ObservationRegistry.NOOP));
    }

    /** Runs outermost, so that the logs of other interceptors carry the trace. */
    @Bean
    @Order(Ordered.HIGHEST_PRECEDENCE)
    ObservedListeners ternObservedListeners(ObjectProvider<ObservationRegistry> registry) {
        return new ObservedListeners(registry.getIfUnique(() -> ObservationRegistry.NOOP));
    }
}
