package io.ternmq.spring.boot;

import io.ternmq.BodyConverter;
import io.ternmq.ConsumeInterceptor;
import io.ternmq.ProducerBuilder;
import io.ternmq.SendInterceptor;
import io.ternmq.TernMQ;
import io.ternmq.TernMQBuilder;
import io.ternmq.TernMQException;
import io.ternmq.TransactionChecker;
import io.ternmq.spring.TernTemplate;
import io.ternmq.spring.TransactionMode;
import io.ternmq.spring.boot.ConnectionProperties.Transactions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.springframework.beans.factory.ListableBeanFactory;

/** Opens the application's queues with its converter, interceptor and checker beans, and creates their templates. */
final class QueueFactory {

    private final ListableBeanFactory beans;
    private final QueueLocation location;
    private final ConnectionProperties defaultProperties;
    private final Map<String, ConnectionProperties> namedProperties;
    private final String applicationName;

    private final Map<String, Object> dataSources = new ConcurrentHashMap<>();

    /**
     * @param defaultProperties the properties of the default connection
     * @param applicationName the default producer group for transactional messages
     */
    QueueFactory(
            ListableBeanFactory beans,
            QueueLocation location,
            ConnectionProperties defaultProperties,
            Map<String, ConnectionProperties> namedProperties,
            String applicationName) {
        this.beans = beans;
        this.location = location;
        this.defaultProperties = defaultProperties;
        this.namedProperties = namedProperties;
        this.applicationName = applicationName;
    }

    private ConnectionProperties properties(String connection) {
        return connection.isEmpty() ? defaultProperties : namedProperties.getOrDefault(connection, defaultProperties);
    }

    /**
     * Opens a queue.
     *
     * @param connection the connection name; empty for the default one
     * @throws RefusedQueueException if the properties are invalid or the queue is unusable
     */
    TernMQ open(String connection) {
        return wrapFailure(connection, () -> doOpen(connection));
    }

    private static <T> T wrapFailure(String connection, Supplier<T> action) {
        try {
            return action.get();
        } catch (IllegalArgumentException | IllegalStateException | TernMQException e) {
            throw new RefusedQueueException(connection, e);
        }
    }

    private TernMQ doOpen(String connection) {
        ConnectionProperties properties = properties(connection);
        QueueLocation.Located located = location.find(connection, properties);
        located.dataSource().ifPresent(source -> dataSources.put(connection, source));
        TernMQBuilder builder = located.builder();
        if (properties.instance() != null) {
            builder.instance(properties.instance());
        }
        ordered(BodyConverter.class).forEach(builder::converter);
        ordered(SendInterceptor.class).forEach(builder::intercept);
        ordered(ConsumeInterceptor.class).forEach(builder::intercept);
        checker(properties).ifPresent(checker -> builder.transactions(producerGroup(properties), checker));
        beans.getBeanProvider(TernMQCustomizer.class)
                .orderedStream()
                .forEach(customizer -> customizer.customize(connection, builder));
        return location.opened(connection, builder.open());
    }

    private Optional<TransactionChecker> checker(ConnectionProperties properties) {
        Optional<TransactionChecker> checker = Optional.ofNullable(
                beans.getBeanProvider(TransactionChecker.class).getIfUnique());
        if (properties.transactions() == Transactions.PREPARED && checker.isEmpty()) {
            throw new IllegalStateException(
                    "ternmq.transactions: prepared without a bean of type TransactionChecker (expected: one, "
                            + "to resolve transactions left pending by a crash)");
        }
        return checker;
    }

    private String producerGroup(ConnectionProperties properties) {
        String group = properties.producer().group();
        return group != null ? group : applicationName;
    }

    private <T> List<T> ordered(Class<T> type) {
        return beans.getBeanProvider(type).orderedStream().toList();
    }

    /**
     * Creates a template.
     *
     * @param queue the result of {@link #open} for this connection, or the application's own bean
     * @throws RefusedQueueException if the properties are invalid
     */
    TernTemplate template(String connection, TernMQ queue) {
        return wrapFailure(connection, () -> createTemplate(connection, queue));
    }

    /** Returns a template in the mode of the connection that a queue bean belongs to. */
    TernTemplate forBean(String beanName, TernMQ queue) {
        String connection = namedProperties.keySet().stream()
                .filter(name -> beanName.equals(name + NamedConnections.QUEUE_SUFFIX))
                .findFirst()
                .orElse("");
        return inConfiguredMode(connection, queue);
    }

    private TernTemplate createTemplate(String connection, TernMQ queue) {
        ConnectionProperties properties = properties(connection);
        if (properties.transactions() == Transactions.JOINED && !dataSources.containsKey(connection)) {
            throw new IllegalStateException("ternmq.transactions: joined with the address '" + properties.address()
                    + "' (expected: jdbc:, a queue in the database of the application's DataSource)");
        }
        if (properties.transactions() == Transactions.OUTBOX && !dataSources.containsKey(connection)) {
            throw new IllegalStateException(
                    "ternmq.transactions: outbox with a TernMQ bean of the application (expected: TernMQBuilder.outbox,"
                            + " and a TernTemplate bean that is joining its DataSource)");
        }
        ProducerBuilder producer = queue.producer()
                .timeout(properties.producer().timeout())
                .attempts(properties.producer().attempts());
        String lane = properties.producer().lane();
        return inConfiguredMode(connection, queue).by((lane == null ? producer : producer.lane(lane)).open());
    }

    private TernTemplate inConfiguredMode(String connection, TernMQ queue) {
        TernTemplate template = new TernTemplate(queue).checking(beans);
        Object dataSource = dataSources.get(connection);
        TernTemplate joined = dataSource == null ? template : template.joining(dataSource);
        return switch (properties(connection).transactions()) {
            case null -> joined.inTransactions(TransactionMode.AUTO);
            case JOINED, OUTBOX -> joined;
            case AFTER_COMMIT -> template.inTransactions(TransactionMode.AFTER_COMMIT);
            case PREPARED -> template.inTransactions(TransactionMode.PREPARED);
            case IMMEDIATE -> template.inTransactions(TransactionMode.IMMEDIATE);
        };
    }
}
