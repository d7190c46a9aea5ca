package io.ternmq.spring.boot;

import io.ternmq.TernMQ;
import java.util.Arrays;
import java.util.Set;
import java.util.stream.Collectors;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.sql.init.dependency.DependsOnDatabaseInitializationDetector;
import org.springframework.core.env.Environment;

/**
 * Makes Spring open database queues only after Flyway, Liquibase and {@code schema.sql} have run. Queues that are not
 * in a database are not delayed, so that a migration callback can still send to them.
 */
final class DatabaseQueueDetector implements DependsOnDatabaseInitializationDetector {

    private final Environment environment;

    DatabaseQueueDetector(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Set<String> detect(ConfigurableListableBeanFactory beans) {
        return Arrays.stream(beans.getBeanNamesForType(TernMQ.class, true, false))
                .filter(this::mayBeInDatabase)
                .collect(Collectors.toSet());
    }

    /** A queue that the application opens itself has no known address, so it is assumed to be in the database. */
    private boolean mayBeInDatabase(String bean) {
        String prefix = bean.endsWith(NamedConnections.QUEUE_SUFFIX)
                ? "ternmq.connections." + bean.substring(0, bean.length() - NamedConnections.QUEUE_SUFFIX.length())
                : "ternmq";
        try {
            return environment.getProperty(prefix + ".address", "jdbc:").strip().startsWith("jdbc:")
                    || environment
                            .getProperty(prefix + ".transactions", "")
                            .strip()
                            .equalsIgnoreCase("outbox");
            // the unresolved placeholder is reported when the queue is opened
        } catch (IllegalArgumentException unresolvedPlaceholder) {
            return true;
        }
    }
}
