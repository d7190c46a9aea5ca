package io.ternmq.spring.boot.actuate;

import io.ternmq.TernMQ;
import io.ternmq.spring.boot.TernMQAutoConfiguration;
import io.ternmq.spring.listener.TernListenerRegistry;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;

/** Registers the endpoints that the application exposes. */
@AutoConfiguration(after = TernMQAutoConfiguration.class)
@ConditionalOnClass(ConditionalOnAvailableEndpoint.class)
public final class EndpointAutoConfiguration {

    EndpointAutoConfiguration() {}

    @Bean
    @ConditionalOnAvailableEndpoint
    ListenersEndpoint ternListenersEndpoint(TernListenerRegistry registry) {
        return new ListenersEndpoint(registry);
    }

    @Bean
    @ConditionalOnAvailableEndpoint
    OutboxEndpoint ternOutboxEndpoint(ListableBeanFactory beans) {
        return new OutboxEndpoint(() -> BeanFactoryUtils.beansOfTypeIncludingAncestors(beans, TernMQ.class));
    }
}
