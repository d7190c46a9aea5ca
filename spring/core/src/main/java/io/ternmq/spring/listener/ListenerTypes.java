package io.ternmq.spring.listener;

import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.util.Arrays;
import org.springframework.core.ResolvableType;

/** Resolves the types in a listener method's signature against its bean, down to the innermost type argument. */
final class ListenerTypes {

    /**
     * Limits the nesting depth, so that resolving a recursive bound such as {@code T extends Comparable<T>}
     * terminates.
     */
    private static final int DEPTH_MAX = 8;

    private final ResolvableType owner;

    /** @param bean the bean's type, with the type arguments of its class or its {@code @Bean} method */
    ListenerTypes(ResolvableType bean, Method method) {
        this.owner = bean.as(method.getDeclaringClass());
    }

    ResolvableType of(Type declared) {
        return ResolvableType.forType(declared, owner);
    }

    /**
     * Returns the type without variables and wildcards, as converters need it.
     *
     * @throws IllegalArgumentException if a type variable of the listener has no value
     */
    ResolvableType concrete(ResolvableType type) {
        return concrete(type, 0);
    }

    private ResolvableType concrete(ResolvableType type, int depth) {
        if (type.isArray()) {
            return ResolvableType.forArrayComponent(concrete(type.getComponentType(), depth + 1));
        }
        Class<?> raw = type.resolve();
        if (raw == null && type.getType() instanceof TypeVariable<?> variable && isOfListener(variable)) {
            throw new IllegalArgumentException("type variable " + variable + ": unresolved (expected: a subclass or a"
                    + " @Bean method whose declared type supplies it)");
        }
        if (raw == null || raw.getTypeParameters().length == 0 || depth == DEPTH_MAX) {
            return ResolvableType.forClass(type.toClass());
        }
        ResolvableType[] arguments = Arrays.stream(type.getGenerics())
                .map(argument -> concrete(argument, depth + 1))
                .toArray(ResolvableType[]::new);
        return arguments.length == raw.getTypeParameters().length
                ? ResolvableType.forClassWithGenerics(raw, arguments)
                : ResolvableType.forClass(raw);
    }

    /**
     * Returns whether the listener's class or method declares the type variable. The variables of a raw {@code List}
     * or {@code Message} are declared elsewhere, and stand for any value.
     */
    private boolean isOfListener(TypeVariable<?> variable) {
        return !(variable.getGenericDeclaration() instanceof Class<?> declaring) || declaring == owner.toClass();
    }
}
