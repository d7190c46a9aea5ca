package io.ternmq.testserver;

import java.util.Arrays;
import java.util.Optional;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;
import org.springframework.test.context.junit.jupiter.SpringExtension;

/** Runs the servers of plain JUnit tests, and resolves parameters in Spring tests too. */
final class TernServerExtension implements BeforeAllCallback, BeforeEachCallback, ParameterResolver {
    private static final ExtensionContext.Namespace SERVERS =
            ExtensionContext.Namespace.create(TernServerExtension.class);
    private static final String SPRING_EXTENSION = "org.springframework.test.context.junit.jupiter.SpringExtension";

    @Override
    public void beforeAll(ExtensionContext context) {
        if (!isSpringTest(context)) {
            var _ = server(context);
        }
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        if (!isSpringTest(context)) {
            var _ = server(context);
        } else if (annotation(context).isPresent()) {
            throw new ExtensionConfigurationException("@WithTernServer on " + context.getRequiredTestMethod()
                    + " (expected: on the class, because a Spring test's server belongs to its application context)");
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == TernTestServer.class
                && !(isSpringTest(context) && SpringBeans.autowires(parameter, context));
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return isSpringTest(context) ? SpringBeans.server(context) : server(context);
    }

    /** Returns the server of the nearest annotated method or class, and starts it at the first call. */
    private static TernTestServer server(ExtensionContext context) {
        WithTernServer wanted = annotation(context).orElse(null);
        if (wanted == null) {
            return server(context.getParent().orElseThrow());
        }
        ExtensionContext.Store store = context.getStore(SERVERS);
        StoredServer stored = store.get(context.getUniqueId(), StoredServer.class);
        if (stored == null) {
            stored = new StoredServer(TernTestServer.builder()
                    .topics(wanted.topics())
                    .partitions(wanted.partitions())
                    .settings(wanted.settings())
                    .start());
            store.put(context.getUniqueId(), stored);
        }
        return stored.server();
    }

    private static Optional<WithTernServer> annotation(ExtensionContext context) {
        return AnnotationSupport.findAnnotation(context.getElement(), WithTernServer.class);
    }

    private static boolean isSpringTest(ExtensionContext context) {
        return AnnotationSupport.findRepeatableAnnotations(context.getElement(), ExtendWith.class).stream()
                        .flatMap(extensions -> Arrays.stream(extensions.value()))
                        .anyMatch(extension -> extension.getName().equals(SPRING_EXTENSION))
                || context.getParent().map(TernServerExtension::isSpringTest).orElse(false);
    }

    @SuppressWarnings("deprecation") // JUnit's stores close AutoCloseable values only since 5.13
    private record StoredServer(TernTestServer server)
            implements AutoCloseable, ExtensionContext.Store.CloseableResource {
        @Override
        public void close() {
            server.close();
        }
    }

    /** A separate class, because Spring is optional. */
    private static final class SpringBeans {
        static boolean autowires(ParameterContext parameter, ExtensionContext context) {
            return new SpringExtension().supportsParameter(parameter, context);
        }

        static TernTestServer server(ExtensionContext context) {
            return SpringExtension.getApplicationContext(context).getBean(TernTestServer.class);
        }
    }
}
