package io.ternmq.admin;

import java.lang.reflect.Array;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An operation together with its arguments. A call is the unit that is authorized, audited and sent to another
 * process.
 */
public record AdminCall(AdminOperation operation, List<@Nullable Object> arguments) {
    /**
     * Captures the operation that the function calls, without executing the operation. The function must call exactly
     * one operation and must not use that operation's result.
     */
    public static AdminCall of(Function<AdminAreas, ?> operation) {
        List<AdminCall> calls = new ArrayList<>();
        var _ = operation.apply(new ForwardingAdmin() {
            @Override
            protected @Nullable Object invoke(AdminCall call) {
                calls.add(call);
                Class<?> type = call.operation.method().getReturnType();
                return type.isPrimitive() && type != void.class ? Array.get(Array.newInstance(type, 1), 0) : null;
            }
        });
        if (calls.size() != 1) {
            throw new IllegalArgumentException("operations called: " + calls.size() + " (expected: 1)");
        }
        return calls.get(0);
    }

    /** Executes the call. Returns null for an operation without a result. */
    public @Nullable Object applyTo(AdminAreas target) {
        return applyToArea(Objects.requireNonNull(invoke(operation.area(), target, List.of())));
    }

    /**
     * Like {@link #applyTo}, but the target is an implementation of just the interface that declares the operation,
     * such as {@code TopicAdmin}.
     */
    public @Nullable Object applyToArea(Object area) {
        return invoke(operation.method(), area, arguments);
    }

    private @Nullable Object invoke(Method method, Object target, List<@Nullable Object> values) {
        try {
            return method.invoke(target, values.toArray());
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof RuntimeException failure) {
                throw failure;
            }
            throw new IllegalStateException(operation.name() + " failed", e.getCause());
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(operation.name() + " is not public", e);
        }
    }

    /** Omits the arguments, which may be secret. */
    @Override
    public String toString() {
        return operation.name();
    }
}
