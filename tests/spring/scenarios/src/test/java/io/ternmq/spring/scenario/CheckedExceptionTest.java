package io.ternmq.spring.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.spring.TernDeadLetterHandler;
import io.ternmq.spring.TernListener;
import io.ternmq.spring.boot.TernMQAutoConfiguration;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Import;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.RollbackOn;
import org.springframework.transaction.annotation.Transactional;

/** By default, Spring commits the transaction of a listener that fails with a checked exception. */
@ExtendWith(OutputCaptureExtension.class)
class CheckedExceptionTest {
    private static final Pattern WARNING = Pattern.compile("Billing\\.(\\w+) .*rollbackFor = Exception.class");

    @Transactional
    static class Billing {

        @TernListener(topics = "orders", group = "checked")
        void checked(String order) throws IOException {}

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

        @TernDeadLetterHandler(groups = "checked")
        void deadLetter(String order) throws Exception {}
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

    @Test
    void startupWarnsOfMethodsWithACheckedExceptionAndNoRollbackRule(CapturedOutput log) {
        assertThat(warnedMethods(Defaults.class, log)).containsExactlyInAnyOrder("checked", "deadLetter");
    }

    @Test
    void aGlobalRollbackRuleCounts(CapturedOutput log) {
        assertThat(warnedMethods(GlobalRollback.class, log)).isEmpty();
    }

    private static List<String> warnedMethods(Class<?> application, CapturedOutput log) {
        SpringApplication.run(application, "--ternmq.address=mem:", "--spring.main.web-application-type=none")
                .close();
        return WARNING.matcher(log.getAll())
                .results()
                .map(warning -> warning.group(1))
                .toList();
    }
}
