package io.ternmq.admin;

import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A method of one of the {@link AdminAreas}.
 *
 * @param name such as {@code topics.get}; identifies the operation between processes, so it must not change
 */
public record AdminOperation(String name, Method area, Method method) {
    private static final Map<String, AdminOperation> ALL = Arrays.stream(AdminAreas.class.getMethods())
            .flatMap(area -> Arrays.stream(area.getReturnType().getMethods())
                    .map(method -> new AdminOperation(WireNames.of(area) + "." + WireNames.of(method), area, method)))
            .collect(Collectors.toUnmodifiableMap(AdminOperation::name, operation -> operation));

    public static Collection<AdminOperation> all() {
        return ALL.values();
    }

    /** Returns false for an operation of a newer version. */
    public static boolean exists(String name) {
        return ALL.containsKey(name);
    }

    /** Throws if there is no such operation. */
    public static AdminOperation named(String name) {
        AdminOperation operation = ALL.get(name);
        if (operation == null) {
            throw AdminException.unsupported("operation: " + name + " (expected: one that this version has)");
        }
        return operation;
    }

    /** Returns the operation's {@link Audited} annotation; null if the operation changes nothing. */
    public @Nullable Audited audited() {
        return method.getAnnotation(Audited.class);
    }

    public Role requiredRole() {
        Requires requires = method.getAnnotation(Requires.class);
        if (requires != null) {
            return requires.value();
        }
        return audited() == null ? Role.READER : Role.OPERATOR;
    }

    /** Returns whether the operation has no effect, so that it may be repeated. */
    public boolean isRead() {
        return audited() == null && requiredRole() != Role.OPERATOR;
    }

    /** Returns whether a client may repeat the operation when its response was lost. */
    public boolean isIdempotent() {
        Audited audited = audited();
        return audited == null ? isRead() : audited.idempotent();
    }
}
