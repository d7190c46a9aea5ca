package io.ternmq.spring.config;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.context.annotation.Import;

/**
 * Enables {@link io.ternmq.spring.TernListener} methods and registers a {@link io.ternmq.spring.TernTemplate} and the
 * queue in an application without Spring Boot. With Spring Boot, use {@code ternmq-spring-boot-starter} instead.
 * <pre>{@code
 * @Configuration
 * @EnableTernMQ(address = "${queue}")
 * class Shop { … }
 * }</pre>
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Import({TernMQRegistrar.class, TemplateConfiguration.class, ListenerConfiguration.class})
public @interface EnableTernMQ {

    /**
     * The address of the queue, as for {@link io.ternmq.TernMQ#open}.
     *
     * @return the address, which may contain placeholders; empty if the application defines a {@link io.ternmq.TernMQ}
     *     bean
     */
    String address() default "";

    /**
     * The default consumer group of listeners.
     *
     * @return the group, which may contain placeholders; empty if every listener sets one
     */
    String group() default "";
}
