package io.ternmq.spring.test;

import io.ternmq.BodyConverter;
import io.ternmq.ReceivedMessage;
import io.ternmq.TernMQ;
import io.ternmq.TernMQBuilder;
import io.ternmq.jdbc.RollbackOnException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Makes an in-memory queue behave like the database engine: it supports {@code joining}, {@code once} and
 * {@code handleOnce}. Thread-safe.
 */
final class DatabaseEmulation {

    private final List<BodyConverter> converters;
    private final Map<ReceivedMessage, String> groups = Collections.synchronizedMap(new WeakHashMap<>());

    /**
     * The messages that transactions have claimed through {@code once}, keyed by group and message id. Each future
     * completes with true if the claiming transaction commits.
     */
    private final Map<List<String>, CompletableFuture<Boolean>> claims = new ConcurrentHashMap<>();

    DatabaseEmulation(List<BodyConverter> converters) {
        this.converters = converters;
    }

    void install(TernMQBuilder builder) {

        builder.intercept((group, messages, next) -> {
            messages.forEach(message -> groups.put(message, group));
            next.proceed();
        });
    }

    TernMQ decorate(TernMQ memory) {
        return proxy(TernMQ.class, memory, (self, method, arguments) -> switch (method.getName()) {
            case "joining" -> new JoinedProducer(memory, arguments[0], converters);
            case "canJoin" -> true;
            case "once" -> once((ReceivedMessage) arguments[0], arguments[1]);
            case "handleOnce" ->
                TransactionOutcome.withinHandleOnce(() -> InvocationHandler.invokeDefault(self, method, arguments));
            default -> null;
        });
    }

    /**
     * Claims a message for the current transaction. If another thread's transaction has already claimed it, waits for
     * that transaction's outcome, as inserting a duplicate unique key would in a database.
     */
    private boolean once(ReceivedMessage message, Object resource) {
        TransactionOutcome.requireTransaction(resource);
        List<String> key = List.of(groups.getOrDefault(message, ""), message.id());
        if (TransactionOutcome.isPending(resource, key)) {
            return false;
        }
        CompletableFuture<Boolean> claim = new CompletableFuture<>();
        for (var other = claims.putIfAbsent(key, claim); other != null; other = claims.putIfAbsent(key, claim)) {
            if (other.join()) {
                return false;
            }
        }
        TransactionOutcome.register(resource, key, isCommitted -> {
            if (!isCommitted) {
                claims.remove(key);
            }
            claim.complete(isCommitted);
        });
        RollbackOnException.register();
        return true;
    }

    @FunctionalInterface
    private interface Interception {

        /** Returns the emulated result of a method call, or null to delegate the call to the underlying object. */
        @Nullable
        Object call(Object self, Method method, Object[] arguments) throws Throwable;
    }

    @SuppressWarnings("ReferenceEquality") // the same instance is meant
    private static <T> T proxy(Class<T> type, T target, Interception override) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (self, method, given) -> {
            Object[] arguments = given == null ? new Object[0] : given;
            if (method.getName().equals("equals")) {
                return self == arguments[0];
            }
            Object result = override.call(self, method, arguments);
            result = result != null ? result : invoke(target, method, arguments);
            return result == target ? self : result;
        }));
    }

    private static Object invoke(Object target, Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }
}
