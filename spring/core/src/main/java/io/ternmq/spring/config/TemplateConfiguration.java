package io.ternmq.spring.config;

import io.ternmq.TernMQ;
import io.ternmq.spring.TernTemplate;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Registers the template in an application without Spring Boot. */
@Configuration(proxyBeanMethods = false)
final class TemplateConfiguration {

    @Bean
    static QueuePostProcessor ternQueuePostProcessor(ListableBeanFactory beans) {
        return new QueuePostProcessor((name, queue) -> new TernTemplate(queue).checking(beans));
    }

    @Bean
    TernTemplate ternTemplate(TernMQ queue, ListableBeanFactory beans) {
        return new TernTemplate(queue).checking(beans);
    }
}
