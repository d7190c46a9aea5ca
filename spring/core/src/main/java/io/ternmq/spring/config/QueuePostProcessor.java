package io.ternmq.spring.config;

import io.ternmq.TernMQ;
import io.ternmq.spring.TernTemplate;
import java.util.function.BiFunction;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.PriorityOrdered;

/**
 * Makes every {@link TernMQ} bean follow Spring's transactions, including one that the application defines. It is
 * registered first, so that it also sees a queue on which another post-processor depends.
 */
public final class QueuePostProcessor implements BeanPostProcessor, PriorityOrdered {

    private final BiFunction<String, TernMQ, TernTemplate> templates;

    /**
     * Creates the post-processor.
     *
     * @param templates gets a bean's name and the bean, and returns a template with the bean's transaction mode
     */
    public QueuePostProcessor(BiFunction<String, TernMQ, TernTemplate> templates) {
        this.templates = templates;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String beanName) {
        return bean instanceof TernMQ queue ? templates.apply(beanName, queue).queue() : bean;
    }

    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }
}
