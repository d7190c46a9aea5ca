package io.ternmq.spring.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ternmq.Message;
import io.ternmq.ReceivedMessage;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.spring.TernListener;
import io.ternmq.spring.TernTemplate;
import io.ternmq.spring.boot.TernMQAutoConfiguration;
import io.ternmq.spring.boot.metrics.MetricsAutoConfiguration;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

class OutboxModeTest {

    @SpringBootConfiguration
    @ImportAutoConfiguration({TernMQAutoConfiguration.class, MetricsAutoConfiguration.class})
    static class Application {

        final List<String> received = new CopyOnWriteArrayList<>();

        @Bean
        DataSource dataSource() {
            var pool = new HikariDataSource();
            pool.setJdbcUrl(DatabaseServer.shared(DatabaseKind.POSTGRESQL).url());
            return pool;
        }

        @Bean
        PlatformTransactionManager transactionManager(DataSource dataSource) {
            return new DataSourceTransactionManager(dataSource);
        }

        @TernListener(topics = "orders", group = "billing", ordered = true, timeout = "1m")
        void onOrder(ReceivedMessage order) {
            received.add(order.orderingGroup().orElse("-") + " " + order.text());
        }
    }

    @Test
    void oneSettingMakesSendsDelaysAndCancellationsJoinTheTransaction() {
        var _ = DatabaseServer.shared(DatabaseKind.POSTGRESQL); // skips the test if it is not installed
        try (var context = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .run("--ternmq.address=mem:", "--ternmq.transactions=outbox", "--ternmq.metrics.interval=200ms")) {
            var transactions = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
            TernTemplate messages = context.getBean(TernTemplate.class);
            var meters = new SimpleMeterRegistry();
            context.getBeanProvider(MeterBinder.class).forEach(binder -> binder.bindTo(meters));

            transactions.executeWithoutResult(status -> {
                messages.sendOrdered("orders", "42", "rolled back");
                status.setRollbackOnly();
            });
            transactions.executeWithoutResult(status -> {
                messages.sendOrdered("orders", "42", "placed");
                messages.cancel(messages.sendCancellable("orders", "cancelled", Duration.ofMillis(1)));
                messages.sendDelayed("orders", "reminder", Duration.ofMillis(300));
                // Each job is skipped unless the one before it was cancelled.
                Message job = Message.to("orders").unlessPending("42").delay(Duration.ofHours(1));
                messages.cancel(messages.sendCancellable(job));
                messages.send(job.body("job").deliverAt(Instant.EPOCH));
                messages.send(job.unlessPending("43"));
                messages.cancel("orders", "43");
                messages.send(job.unlessPending("43").body("other job").atMost(Duration.ofMillis(1)));
            });

            await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
                assertThat(context.getBean(Application.class).received)
                        .containsOnly("42 placed", "- reminder", "- job", "- other job");
                assertThat(meters.find("ternmq.outbox.lag").gauges())
                        .extracting(Gauge::value)
                        .containsExactly(0.0);
            });
        }
    }
}
