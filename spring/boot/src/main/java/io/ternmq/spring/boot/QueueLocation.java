package io.ternmq.spring.boot;

import io.ternmq.TernMQ;
import io.ternmq.TernMQBuilder;
import java.util.Optional;

/** Finds the queue of a connection. The application's own bean of this type replaces what the properties say, as tests do. */
@FunctionalInterface
public interface QueueLocation {

    /**
     * Where a queue is.
     *
     * @param builder    opens it
     * @param dataSource whose transactions messages can join; empty when the queue is not in a database of the application's
     */
    record Located(TernMQBuilder builder, Optional<Object> dataSource) {}

    /**
     * Finds a queue.
     *
     * @param connection its name; empty for the default one
     * @param properties what is set for it
     * @return opens it once converters, interceptors and the rest of the application's beans are added
     */
    Located find(String connection, ConnectionProperties properties);

    /**
     * Called once a queue is open.
     *
     * @param connection its name; empty for the default one
     * @param queue      the open queue
     * @return the queue that becomes the bean: this one, or a decorator
     */
    default TernMQ opened(String connection, TernMQ queue) {
        return queue;
    }
}
