package io.ternmq.spring.test;

import io.ternmq.TernMQ;
import io.ternmq.runtime.EngineMQ;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import org.jspecify.annotations.Nullable;

/**
 * Makes an in-memory queue behave like the database engine: it supports {@code joining}, {@code once} and
 * {@code handleOnce}. Thread-safe.
 */
final class DatabaseEmulation implements InvocationHandler {

    private final TernMQ queue;

    private DatabaseEmulation(TernMQ queue) {
        this.queue = queue;
    }

    /** @param memory not used yet */
    static TernMQ withOutbox(TernMQ memory) {
        return EngineMQ.withOutbox(memory, (target, user) -> new EmulatedOutbox(target));
    }

    /** Nothing but its caller sees the commit of {@code handleOnce}. */
    static TernMQ observingHandleOnce(TernMQ queue) {
        return (TernMQ) Proxy.newProxyInstance(
                TernMQ.class.getClassLoader(), new Class<?>[] {TernMQ.class}, new DatabaseEmulation(queue));
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // the same instance is meant
    public @Nullable Object invoke(Object self, Method method, Object[] arguments) throws Throwable {
        try {
            return switch (method.getName()) {
                case "equals" -> self == arguments[0];
                case "following" -> observingHandleOnce((TernMQ) method.invoke(queue, arguments));
                case "handleOnce" -> TransactionOutcome.withinHandleOnce(() -> method.invoke(queue, arguments));
                default -> method.invoke(queue, arguments);
            };
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }
}
