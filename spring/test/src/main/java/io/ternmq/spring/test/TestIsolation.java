package io.ternmq.spring.test;

import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.context.junit.jupiter.SpringExtension;

/** Keeps the messages of one test from reaching the next one that shares its application context. */
final class TestIsolation implements BeforeEachCallback, AfterEachCallback {

    private static final ExtensionContext.Namespace STORE = ExtensionContext.Namespace.create(TestIsolation.class);

    /** Wraps the application context for JUnit's store. JUnit would close the context if it were stored directly. */
    private record Started(ApplicationContext context, Runnable end) {}

    @Override
    public void beforeEach(ExtensionContext test) {
        ApplicationContext application = SpringExtension.getApplicationContext(test);
        test.getStore(STORE)
                .put(
                        Started.class,
                        new Started(
                                application,
                                application.getBean(TestQueues.class).beginTest()));
        application.getBean(HandledMessages.class).clear();
    }

    /**
     * Uses the context saved before the test. If {@code @DirtiesContext} has closed that context, asking Spring for it
     * would start a new one.
     */
    @Override
    public void afterEach(ExtensionContext test) {
        if (test.getStore(STORE).get(Started.class) instanceof Started started
                && started.context() instanceof ConfigurableApplicationContext application
                && application.isActive()) {
            started.end().run();
        }
    }
}
