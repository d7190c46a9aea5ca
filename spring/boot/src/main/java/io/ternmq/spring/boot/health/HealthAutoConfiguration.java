package io.ternmq.spring.boot.health;

import io.ternmq.TernMQ;
import io.ternmq.spring.boot.TernMQAutoConfiguration;
import io.ternmq.spring.boot.TernMQProperties;
import io.ternmq.spring.listener.TernListenerRegistry;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/**
 * Reports queues and listeners under {@code /actuator/health}, unless {@code management.health.ternmq.enabled} is
 * false.
 */
@AutoConfiguration(after = TernMQAutoConfiguration.class)
@ConditionalOnBean(TernMQ.class)
@ConditionalOnProperty(name = "management.health.ternmq.enabled", matchIfMissing = true)
public final class HealthAutoConfiguration {

    HealthAutoConfiguration() {}

    private static QueuesHealth health(
            ListableBeanFactory beans, TernListenerRegistry listeners, TernMQProperties properties) {
        return new QueuesHealth(
                BeanFactoryUtils.beansOfTypeIncludingAncestors(beans, TernMQ.class),
                listeners,
                properties.health().lagMessages(),
                properties.health().lagAge());
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.boot.actuate.health.HealthIndicator")
    static final class Boot3 {

        @Bean
        Boot3Health ternmqHealthIndicator(
                ListableBeanFactory beans, TernListenerRegistry listeners, TernMQProperties properties) {
            return new Boot3Health(health(beans, listeners, properties));
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.boot.health.contributor.HealthIndicator")
    static final class Boot4 {

        @Bean
        Boot4Health ternmqHealthIndicator(
                ListableBeanFactory beans, TernListenerRegistry listeners, TernMQProperties properties) {
            return new Boot4Health(health(beans, listeners, properties));
        }
    }
}
