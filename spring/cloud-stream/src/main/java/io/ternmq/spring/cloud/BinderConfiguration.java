package io.ternmq.spring.cloud;

import io.ternmq.TernMQ;
import io.ternmq.spring.TernTemplate;
import io.ternmq.spring.boot.TernMQAutoConfiguration;
import io.ternmq.spring.listener.TernListenerRegistry;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.cloud.stream.binder.Binder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/**
 * Registers the binder. If the application context is the parent of the binder's context, the binder uses the
 * application's queue. Otherwise it opens its own queue.
 */
@Configuration(proxyBeanMethods = false)
@ConditionalOnMissingBean(Binder.class)
@Import(TernMQAutoConfiguration.class)
public final class BinderConfiguration {

    BinderConfiguration() {}

    @Bean
    TopicBinder ternMQBinder(TernMQ queue, TernListenerRegistry listeners, ApplicationContext context) {
        TernTemplate template = context.getBeanProvider(TernTemplate.class)
                .getIfUnique(() -> new TernTemplate(queue).checking(context));
        return new TopicBinder(template, listeners, new AckModes(context));
    }
}
