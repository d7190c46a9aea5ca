package io.ternmq.spring.boot.metrics;

import io.micrometer.core.instrument.binder.MeterBinder;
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

/** Registers queue and listener metrics if Micrometer is present, as it is with the actuator. */
@AutoConfiguration(after = TernMQAutoConfiguration.class)
@ConditionalOnClass(MeterBinder.class)
@ConditionalOnBean(TernMQ.class)
@ConditionalOnProperty(name = "ternmq.metrics.enabled", matchIfMissing = true)
public final class MetricsAutoConfiguration {

    MetricsAutoConfiguration() {}

    @Bean
    QueueMeters ternQueueMeters(
            ListableBeanFactory beans, TernListenerRegistry listeners, TernMQProperties properties) {
        return new QueueMeters(
                BeanFactoryUtils.beansOfTypeIncludingAncestors(beans, TernMQ.class),
                listeners,
                properties.metrics().interval());
    }
}
