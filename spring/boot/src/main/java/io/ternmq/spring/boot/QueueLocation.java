package io.ternmq.spring.boot;

import io.ternmq.TernMQ;
import io.ternmq.TernMQBuilder;
import java.util.Optional;

/** Locates the queue of a connection. A bean of this type overrides the properties, as the test support does. */
@FunctionalInterface
public interface QueueLocation {

    /**
     * The location of a queue.
     *
     * @param builder opens the queue
     * @param dataSource the DataSource whose transactions sends can join; empty if the queue is not in the
     *     application's database
     */
    record Located(TernMQBuilder builder, Optional<Object> dataSource) {}

    /**
     * Locates a queue.
     *
     * @param connection the connection name; empty for the default one
     * @param properties the connection's properties
     * @return the location; its builder is opened after the converter, interceptor and other beans have been applied
     */
    Located find(String connection, ConnectionProperties properties);

    /**
     * Called once a queue is open.
     *
     * @param connection the connection name; empty for the default one
     * @param queue the open queue
     * @return the queue to expose as the bean: the given one, or a decorator
     */
    default TernMQ opened(String connection, TernMQ queue) {
        return queue;
    }
}
