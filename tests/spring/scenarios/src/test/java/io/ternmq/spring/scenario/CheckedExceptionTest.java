package io.ternmq.spring.scenario;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.spring.TernDeadLetterHandler;
import io.ternmq.spring.TernListener;
import io.ternmq.spring.boot.TernMQAutoConfiguration;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.annotation.Import;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.RollbackOn;
import org.springframework.transaction.annotation.Transactional;

/** By default, Spring commits the transaction of a listener that fails with a checked exception. */
class CheckedExceptionTest {
    @Transactional
    static class Commits {
        @TernListener(topics = "orders", group = "checked")
        void checked(String order) throws IOException {}
    }

    @Transactional
    static class CommitsDeadLetters {
        @TernDeadLetterHandler(groups = "checked")
        void deadLetter(String order) throws Exception {}
    }

    @Transactional
    static class Billing {
        @TernListener(topics = "orders", group = "unchecked")
        void unchecked(String order) throws IllegalStateException {}

        @Transactional(rollbackFor = Exception.class)
        @TernListener(topics = "orders", group = "rolls-back")
        void rollsBack(String order) throws IOException {}

        @Transactional(noRollbackFor = IOException.class)
        @TernListener(topics = "orders", group = "deliberate")
        void commitsDeliberately(String order) throws IOException {}

        @Transactional(readOnly = true)
        @TernListener(topics = "orders", group = "reads")
        void reads(String order) throws IOException {}
    }

    @SpringBootConfiguration
    @ImportAutoConfiguration(TernMQAutoConfiguration.class)
    @EnableTransactionManagement
    @Import(Billing.class)
    static class Defaults {}

    @SpringBootConfiguration
    @ImportAutoConfiguration(TernMQAutoConfiguration.class)
    @EnableTransactionManagement(rollbackOn = RollbackOn.ALL_EXCEPTIONS)
    @Import(Billing.class)
    static class GlobalRollback {}

    @ParameterizedTest
    @ValueSource(classes = {Commits.class, CommitsDeadLetters.class})
    void aCheckedExceptionWithoutARollbackRuleFailsTheStart(Class<?> listener) {
        assertThatThrownBy(() -> start(Defaults.class, listener))
                .hasMessageContainingAll(listener.getName(), "rollbackFor = Exception.class");
    }

    @Test
    void anyRollbackRuleCounts() {
        assertThatCode(() -> start(Defaults.class)).doesNotThrowAnyException();
        assertThatCode(() -> start(GlobalRollback.class, Commits.class)).doesNotThrowAnyException();
    }

    private static void start(Class<?>... sources) {
        SpringApplication.run(
                        sources, new String[] {"--ternmq.address=mem:", "--spring.main.web-application-type=none"})
                .close();
    }
}
