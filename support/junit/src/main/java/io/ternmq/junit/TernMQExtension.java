package io.ternmq.junit;

import io.ternmq.BodyConverter;
import io.ternmq.TernMQ;
import io.ternmq.TransactionChecker.Decision;
import io.ternmq.embedded.EmbeddedProvider;
import io.ternmq.spi.Address;
import io.ternmq.spi.OpenOptions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Creates the queues of {@link WithTernMQ} tests. It uses only the store API of JUnit 5.0. It closes the queues
 * explicitly, because JUnit's stores close AutoCloseable values only since 5.13.
 */
final class TernMQExtension implements ParameterResolver, AfterEachCallback {

    private static final ExtensionContext.Namespace QUEUES = ExtensionContext.Namespace.create(TernMQExtension.class);

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext test) {
        Class<?> type = parameter.getParameter().getType();
        return type == TernMQ.class || type == TestClock.class;
    }

    /** Scopes constructor parameters to the test method. JUnit calls this since 5.12. */
    @Override
    public ExtensionContextScope getTestInstantiationExtensionContextScope(ExtensionContext root) {
        return ExtensionContextScope.TEST_METHOD;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext test) {
        if (test.getTestMethod().isEmpty()) {
            throw new ParameterResolutionException(parameter.getParameter() + " of "
                    + parameter.getDeclaringExecutable()
                    + ": tests would share it (expected: at a test method, @BeforeEach or @AfterEach; at a constructor from"
                    + " JUnit 5.12 on, where each method has an instance of its own)");
        }
        TestQueue queue = queue(test.getStore(QUEUES));
        return parameter.getParameter().getType() == TernMQ.class ? queue.mq : queue.time;
    }

    private static TestQueue queue(ExtensionContext.Store store) {
        TestQueue known = store.get(TestQueue.class, TestQueue.class);
        if (known != null) {
            return known;
        }
        TestQueue queue = new TestQueue();
        store.put(TestQueue.class, queue);
        return queue;
    }

    @Override
    public void afterEach(ExtensionContext test) {
        TestQueue queue = test.getStore(QUEUES).remove(TestQueue.class, TestQueue.class);
        if (queue != null) {
            queue.close();
        }
    }

    private static final class TestQueue implements AutoCloseable {

        private final ManualClock time = new ManualClock();
        private final TernMQ mq = EmbeddedProvider.open(Address.parse("mem:"), options(), time);

        /**
         * Enables transactions with a checker that always returns unknown, and loads converters as {@link TernMQ#open}
         * does.
         */
        private static OpenOptions options() {
            return new OpenOptions(
                    "",
                    Optional.empty(),
                    Optional.empty(),
                    ServiceLoader.load(BodyConverter.class).stream()
                            .map(ServiceLoader.Provider::get)
                            .toList(),
                    List.of(),
                    List.of(),
                    Optional.of(new OpenOptions.TransactionParticipant("tests", prepared -> Decision.UNKNOWN)),
                    Map.of());
        }

        @Override
        public void close() {
            mq.close();
        }
    }
}
