package io.ternmq.jdbc;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;

/**
 * Recognises code that manages MyBatis sessions itself. A session hands out the pool's own connection and leaves no
 * trace on the thread, so the classes on the stack are searched for a reference to it. Thread-safe.
 */
final class MyBatisCallers {

    private static final String SESSION = "org/apache/ibatis/session/SqlSession";
    private static final String HANDLE_ONCE = "io.ternmq.OnceTransaction";

    private static final ClassValue<Boolean> REFERS_TO_SESSION = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return refersToSession(type);
        }
    };

    private MyBatisCallers() {}

    /** Returns false within {@code handleOnce}, where a session cannot commit. */
    static boolean isOnStack() {
        List<Class<?>> callers = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
                .walk(frames -> frames.<Class<?>>map(StackWalker.StackFrame::getDeclaringClass)
                        .filter(type -> type != MyBatisCallers.class && type.getClassLoader() != null)
                        .distinct()
                        .toList());
        return callers.stream().noneMatch(type -> type.getName().equals(HANDLE_ONCE))
                && callers.stream().anyMatch(REFERS_TO_SESSION::get);
    }

    private static boolean refersToSession(Class<?> type) {
        try (InputStream file = type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
            return file != null && new String(file.readAllBytes(), ISO_8859_1).contains(SESSION);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
