package io.ternmq.spring.scenario;

import com.zaxxer.hikari.HikariDataSource;
import io.ternmq.TransactionChecker;
import io.ternmq.spring.TernTemplate;
import io.ternmq.spring.TransactionMode;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import javax.sql.DataSource;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** A shop that sells in each way that transactions and messages can go together, and stops within each sale, so that its process can be killed there. */
@SpringBootConfiguration
@ImportAutoConfiguration(io.ternmq.spring.boot.TernMQAutoConfiguration.class)
class DyingShop {

    static final String TOPIC = "sales";

    /** Printed when every sale has come to its step. */
    static final String STUCK = "all sales have stopped";

    /** Sales about which the queue did not know whether they had committed. */
    final BlockingQueue<String> asked = new LinkedBlockingQueue<>();

    public static void main(String[] settings) throws InterruptedException {
        ConfigurableApplicationContext application = SpringApplication.run(DyingShop.class, settings);
        JdbcTemplate database = application.getBean(JdbcTemplate.class);
        database.execute("CREATE TABLE dying_sale (id VARCHAR(40) PRIMARY KEY)");
        Sales sales = application.getBean(Sales.class);
        CountDownLatch stuck = new CountDownLatch(2 * sales.templates.size());
        for (String how : sales.templates.keySet()) {
            for (boolean commits : List.of(false, true)) {
                new Thread(() -> sales.sell(how, commits, stuck)).start();
            }
        }
        stuck.await();
        System.out.println(STUCK);
    }

    @Bean
    DataSource dataSource(@Value("${database}") String url) {
        HikariDataSource dataSource = new HikariDataSource();
        dataSource.setJdbcUrl(url);
        dataSource.setMaximumPoolSize(20); // each sale keeps its connection
        return dataSource;
    }

    @Bean
    PlatformTransactionManager transactions(DataSource dataSource) {
        return new DataSourceTransactionManager(dataSource) {
            @Override
            protected void doCommit(DefaultTransactionStatus status) {
                super.doCommit(status);
                if (TransactionSynchronizationManager.getResource(STUCK) instanceof CountDownLatch stuck) {
                    stop(stuck); // before the queue learns of the commit
                }
            }
        };
    }

    @Bean
    JdbcTemplate database(DataSource dataSource) {
        return new JdbcTemplate(dataSource);
    }

    @Bean
    Sales sales(
            JdbcTemplate database,
            PlatformTransactionManager transactions,
            TernTemplate joined,
            @Qualifier("other") TernTemplate other,
            @Qualifier("relayed") TernTemplate relayed) {
        return new Sales(
                database,
                new TransactionTemplate(transactions),
                Map.of(
                        "joined",
                        joined,
                        "outbox",
                        relayed,
                        "after-commit",
                        other.inTransactions(TransactionMode.AFTER_COMMIT),
                        "prepared",
                        other.inTransactions(TransactionMode.PREPARED),
                        "immediate",
                        other.inTransactions(TransactionMode.IMMEDIATE)));
    }

    @Bean
    TransactionChecker checker(JdbcTemplate database) {
        return sale -> {
            asked.add(sale.text());
            return database.queryForList("SELECT id FROM dying_sale WHERE id = ?", sale.text())
                            .isEmpty()
                    ? TransactionChecker.Decision.ROLLBACK
                    : TransactionChecker.Decision.COMMIT;
        };
    }

    record Sales(JdbcTemplate database, TransactionTemplate transaction, Map<String, TernTemplate> templates) {

        void sell(String how, boolean commits, CountDownLatch stuck) {
            transaction.executeWithoutResult(status -> {
                if (commits) {
                    TransactionSynchronizationManager.bindResource(STUCK, stuck);
                }
                String id = how + (commits ? " with commit" : " without commit");
                database.update("INSERT INTO dying_sale VALUES (?)", id);
                templates.get(how).send(TOPIC, id);
                if (!commits) {
                    stop(stuck);
                }
            });
        }
    }

    private static void stop(CountDownLatch stuck) {
        stuck.countDown();
        try {
            new CountDownLatch(1).await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
