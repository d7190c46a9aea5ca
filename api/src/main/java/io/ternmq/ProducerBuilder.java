package io.ternmq;

import java.time.Duration;

/** Configures a producer. Not thread-safe. The producer stays usable until its TernMQ instance is closed. */
public interface ProducerBuilder {

    /**
     * Sets the timeout of a send, including all its attempts.
     *
     * @param timeout positive and at most 365 days; 3 s by default
     * @return this builder
     */
    ProducerBuilder timeout(Duration timeout);

    /**
     * Sets the maximum number of attempts per send. While no server is reachable, attempts are not counted and the
     * send is retried until its timeout. With a count of 1, a send is never retried.
     *
     * @param count 1 or more; 3 by default
     * @return this builder
     */
    ProducerBuilder attempts(int count);

    /**
     * Sets the partition selector.
     *
     * @param selector {@link QueueSelectors#byKeyOrInTurn} by default
     * @return this builder
     */
    ProducerBuilder selector(QueueSelector selector);

    /**
     * Adds an interceptor that runs after the interceptors registered on the TernMQ instance.
     *
     * @param interceptor intercepts this producer's sends
     * @return this builder
     */
    ProducerBuilder intercept(SendInterceptor interceptor);

    /**
     * Sets the canary lane for messages that do not specify a lane.
     *
     * @param lane a non-empty lane name
     * @return this builder
     */
    ProducerBuilder lane(String lane);

    /**
     * Creates the producer.
     *
     * @return the producer
     */
    Producer open();
}
