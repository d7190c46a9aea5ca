package io.ternmq.spring.boot;

import io.ternmq.TernMQBuilder;

/** A bean of this type changes how queues are opened. */
@FunctionalInterface
public interface TernMQCustomizer {

    /**
     * Customises a queue before it is opened.
     *
     * @param connection the connection name; empty for the default one
     * @param queue the builder, already configured from properties and other beans
     */
    void customize(String connection, TernMQBuilder queue);
}
