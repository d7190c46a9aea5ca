package io.ternmq.spi;

import io.ternmq.TernMQ;
import io.ternmq.UnsupportedException;
import java.util.Map;
import java.util.Set;

/**
 * Opens the TernMQ instances of one engine. Discovered with {@link java.util.ServiceLoader}, so it needs a no-argument
 * constructor.
 */
public interface EngineProvider {

    /**
     * Returns the supported address schemes.
     *
     * @return lower-case schemes without the colon, such as {@code file}
     */
    Set<String> schemes();

    /**
     * Opens an instance.
     *
     * @param address an address with one of the {@link #schemes()}
     * @param options the application's settings
     * @return the open instance, which the caller must close
     * @throws io.ternmq.TernMQException if it cannot be opened
     * @throws IllegalArgumentException if the address is invalid; the message says what was expected
     */
    TernMQ open(Address address, OpenOptions options);

    /**
     * Adds an {@linkplain io.ternmq.TernMQBuilder#outbox outbox} in this engine to an instance of another.
     *
     * @param queue just opened, and not used yet
     * @param database where the outbox is stored
     * @param settings the outbox's settings, by name; {@code address} is that of {@code queue}
     * @return the instance to use and to close in place of {@code queue}
     */
    default TernMQ withOutbox(TernMQ queue, Object database, Map<String, String> settings) {
        throw new UnsupportedException("outbox (expected: ternmq-jdbc of this version of TernMQ)");
    }
}
