package io.ternmq.spring.boot;

import io.micrometer.tracing.Tracer;
import io.micrometer.tracing.propagation.Propagator;
import io.ternmq.spring.observation.MessageTracingHandler;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.core.annotation.Order;

/** Registers the {@link MessageTracingHandler} if the application has a tracer. */
@AutoConfiguration(afterName = {Moved.TRACING_3, Moved.TRACING_4})
@ConditionalOnClass(Tracer.class)
@ConditionalOnBean({Tracer.class, Propagator.class})
@ConditionalOnProperty(name = "ternmq.observation.enabled", matchIfMissing = true)
public final class MessageTracingAutoConfiguration {

    /** Only the first matching tracing handler runs, and the orders of Spring Boot's start at 1000. */
    private static final int HANDLER_ORDER = 900;

    MessageTracingAutoConfiguration() {}

    @Bean
    @Order(HANDLER_ORDER)
    @ConditionalOnMissingBean
    MessageTracingHandler ternMessageTracingHandler(Tracer tracer, Propagator propagator) {
        return new MessageTracingHandler(tracer, propagator);
    }
}
