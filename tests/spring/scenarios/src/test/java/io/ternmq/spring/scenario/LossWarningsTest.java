package io.ternmq.spring.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.TransactionChecker;
import io.ternmq.spring.TernTemplate;
import io.ternmq.spring.boot.TernMQAutoConfiguration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.StringUtils;

/** A send that a crash can lose is reported once, unless the application has accepted that risk. */
@ExtendWith(OutputCaptureExtension.class)
class LossWarningsTest {
    private static final Pattern WARNING = Pattern.compile("message to '([\\w-]+)' is sent .* loses it");

    record OrderPlaced() {}

    record Listeners(TernTemplate messages) {

        @TransactionalEventListener(phase = TransactionPhase.BEFORE_COMMIT)
        void beforeCommit(OrderPlaced event) {
            messages.send("before-commit", "42");
        }

        @TransactionalEventListener
        void afterCommit(OrderPlaced event) {
            messages.send("after-commit", "42");
        }

        @TransactionalEventListener(phase = TransactionPhase.AFTER_ROLLBACK)
        void afterRollback(OrderPlaced event) {
            messages.send("after-rollback", "42");
        }
    }

    @SpringBootConfiguration
    @ImportAutoConfiguration(TernMQAutoConfiguration.class)
    @EnableTransactionManagement
    @Import(Listeners.class)
    static class Application {

        @Bean
        PlatformTransactionManager transactionManager() {
            return new DataSourceTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:"));
        }

        @Bean
        TransactionChecker checker() {
            return message -> TransactionChecker.Decision.COMMIT;
        }
    }

    @Test
    void theDefaultModeWarnsOfDeferredSendsAndOfCallbacks(CapturedOutput log) {
        assertThat(warnedTopics(log)).containsExactly("before-commit", "after-commit");
    }

    @Test
    void aSafeModeWarnsOnlyOfAfterCommitCallbacks(CapturedOutput log) {
        assertThat(warnedTopics(log, "--ternmq.transactions=prepared")).containsExactly("after-commit");
    }

    @ParameterizedTest
    @ValueSource(strings = {"after-commit", "immediate"})
    void choosingAnUnsafeModeAcceptsTheRisk(String mode, CapturedOutput log) {
        assertThat(warnedTopics(log, "--ternmq.transactions=" + mode)).isEmpty();
    }

    private static List<String> warnedTopics(CapturedOutput log, String... arguments) {
        try (var context = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .properties("ternmq.producer.timeout=60s")
                .run(StringUtils.addStringToArray(arguments, "--ternmq.address=mem:"))) {
            var transactions = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
            context.getBean(TernTemplate.class).send("no-transaction", "42");
            transactions.executeWithoutResult(status -> {
                context.publishEvent(new OrderPlaced());
                status.setRollbackOnly();
            });
            for (int i = 0; i < 2; i++) {
                transactions.executeWithoutResult(status -> context.publishEvent(new OrderPlaced()));
            }
        }
        return WARNING.matcher(log.getAll())
                .results()
                .map(warning -> warning.group(1))
                .toList();
    }
}
