package io.ternmq.spring.scenario.promise;

import com.zaxxer.hikari.HikariDataSource;
import io.ternmq.ReceivedMessage;
import io.ternmq.TernMQ;
import io.ternmq.TransactionChecker;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.spring.TernListener;
import io.ternmq.spring.TernRetry;
import io.ternmq.spring.TernTemplate;
import io.ternmq.spring.boot.TernMQAutoConfiguration;
import io.ternmq.spring.listener.TernListenerRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** A running Spring Boot application with the starter's defaults, apart from longer timeouts. */
final class Application implements AutoCloseable {

    static final Duration PATIENCE = Duration.ofSeconds(60);

    final Deployment deployment;
    private final String address;
    private final ConfigurableApplicationContext context;
    private TernMQ other;

    @ImportAutoConfiguration(TernMQAutoConfiguration.class)
    @Import(AnnotatedListeners.class)
    static class Beans {
        @Bean
        DataSource dataSource(Environment environment) {
            var pool = new HikariDataSource();
            pool.setJdbcUrl(environment.getRequiredProperty("database"));
            pool.setMinimumIdle(0);
            return pool;
        }

        @Bean
        PlatformTransactionManager transactionManager(DataSource dataSource) {
            return new DataSourceTransactionManager(dataSource);
        }

        @Bean
        TransactionChecker checker() {
            return message -> TransactionChecker.Decision.UNKNOWN;
        }
    }

    /** Each listener's id is also its group, and with the application's suffix its topic. */
    static class AnnotatedListeners {
        final Map<String, KeyedHandler> handlers = new ConcurrentHashMap<>();

        @TernListener(
                id = "single",
                group = "single-${suffix}",
                topics = "single-${suffix}",
                autoStartup = "false",
                retry = @TernRetry(delay = "50ms"))
        void single(ReceivedMessage message) throws InterruptedException {
            handlers.get("single").handle(message);
        }

        @TernListener(
                id = "broadcast",
                topics = "broadcast-${suffix}",
                autoStartup = "false",
                broadcast = true,
                startAt = "earliest")
        void broadcast(ReceivedMessage message) throws InterruptedException {
            handlers.get("broadcast").handle(message);
        }
    }

    Application(Deployment deployment, Path directory, String server) {
        this.deployment = deployment;
        this.address = switch (deployment) {
            case MEMORY_WITH_CHECKER -> "mem:";
            case FILE_WITH_OUTBOX -> "file:" + directory.resolve("embedded");
            case SERVER_WITH_OUTBOX, SERVER_AFTER_COMMIT -> server;
            case POSTGRESQL, MARIADB, MYSQL -> "jdbc:";
        };
        String database = deployment.database == null
                ? "jdbc:h2:mem:"
                : DatabaseServer.shared(deployment.database)
                        .createDatabase(name("promises").replace('-', '_'));
        List<String> settings = new ArrayList<>(List.of(
                "database=" + database,
                "suffix=" + suffix(),
                "spring.application.name=" + name("shop"),
                "ternmq.address=" + address,
                "ternmq.producer.timeout=60s"));
        if (deployment == Deployment.SERVER_AFTER_COMMIT) {
            settings.add("ternmq.transactions=after-commit");
        }
        this.context = new SpringApplicationBuilder(Beans.class)
                .web(WebApplicationType.NONE)
                .properties(settings.toArray(String[]::new))
                .run();
    }

    private String suffix() {
        return deployment.name().toLowerCase(Locale.ROOT);
    }

    /** Returns a name of a topic or group that no other application on the same server uses. */
    String name(String base) {
        return base + '-' + suffix();
    }

    /** Creates a topic with one partition, in which a reader sees the order of all messages. */
    String newTopic(String base) {
        queue().admin().putTopic(name(base), 1);
        return name(base);
    }

    TernMQ queue() {
        return context.getBean(TernMQ.class);
    }

    TernTemplate template() {
        return context.getBean(TernTemplate.class);
    }

    TernListenerRegistry listeners() {
        return context.getBean(TernListenerRegistry.class);
    }

    AnnotatedListeners annotated() {
        return context.getBean(AnnotatedListeners.class);
    }

    /** Returns an instance that shares only the queue and the database with this one, as another process does. */
    Optional<TernMQ> otherInstance() {
        if (other == null && !deployment.isEmbedded() && deployment.database != null) {
            DataSource database = context.getBean(DataSource.class);
            other = (deployment.isServer()
                            ? TernMQ.at(address).outbox(database)
                            : TernMQ.at(address).using(database))
                    .open();
        }
        return Optional.ofNullable(other);
    }

    void transaction(boolean commits, Runnable work) {
        new TransactionTemplate(context.getBean(PlatformTransactionManager.class)).executeWithoutResult(status -> {
            work.run();
            if (!commits) {
                status.setRollbackOnly();
            }
        });
    }

    @Override
    public void close() {
        try (context) {
            if (other != null) {
                other.close();
            }
        }
    }
}
