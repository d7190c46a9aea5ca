package io.ternmq.spi;

import io.ternmq.BodyConverter;
import io.ternmq.ConsumeInterceptor;
import io.ternmq.Credentials;
import io.ternmq.SendInterceptor;
import io.ternmq.Tls;
import io.ternmq.TransactionChecker;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The settings with which an application opens a TernMQ instance.
 *
 * @param instance the name of this process in its groups; empty to let the engine generate one
 * @param credentials the credentials, if any
 * @param tls the TLS settings; empty for plain text
 * @param converters the body converters; the first that supports a type is used
 * @param sendInterceptors the send interceptors, in call order
 * @param consumeInterceptors the consume interceptors, outermost first
 * @param transactions the checker for pending transactions, if any
 * @param settings engine-specific settings, by name
 * @param resource an application-owned resource such as a {@code javax.sql.DataSource}, if any
 */
public record OpenOptions(
        String instance,
        Optional<Credentials> credentials,
        Optional<Tls> tls,
        List<BodyConverter> converters,
        List<SendInterceptor> sendInterceptors,
        List<ConsumeInterceptor> consumeInterceptors,
        Optional<TransactionParticipant> transactions,
        Map<String, String> settings,
        Optional<Object> resource) {

    /** Options with nothing set. */
    public static final OpenOptions NONE = new OpenOptions(
            "", Optional.empty(), Optional.empty(), List.of(), List.of(), List.of(), Optional.empty(), Map.of());

    /** Creates the options with copies of the collections. */
    public OpenOptions {
        converters = List.copyOf(converters);
        sendInterceptors = List.copyOf(sendInterceptors);
        consumeInterceptors = List.copyOf(consumeInterceptors);
        settings = Map.copyOf(settings);
    }

    /**
     * Creates options without an application-owned resource.
     *
     * @param instance the name of this process in its groups; empty to let the engine generate one
     * @param credentials the credentials, if any
     * @param tls the TLS settings; empty for plain text
     * @param converters the body converters; the first that supports a type is used
     * @param sendInterceptors the send interceptors, in call order
     * @param consumeInterceptors the consume interceptors, outermost first
     * @param transactions the checker for pending transactions, if any
     * @param settings engine-specific settings, by name
     */
    public OpenOptions(
            String instance,
            Optional<Credentials> credentials,
            Optional<Tls> tls,
            List<BodyConverter> converters,
            List<SendInterceptor> sendInterceptors,
            List<ConsumeInterceptor> consumeInterceptors,
            Optional<TransactionParticipant> transactions,
            Map<String, String> settings) {
        this(
                instance,
                credentials,
                tls,
                converters,
                sendInterceptors,
                consumeInterceptors,
                transactions,
                settings,
                Optional.empty());
    }

    /**
     * The configuration for transaction checks.
     *
     * @param producerGroup the group of instances that can check each other's transactions
     * @param checker resolves pending transactions
     */
    public record TransactionParticipant(String producerGroup, TransactionChecker checker) {}
}
