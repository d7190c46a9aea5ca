package io.ternmq.protocol.codec;

import java.lang.reflect.GenericArrayType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A generic type whose variables are resolved. An array's only argument is its element type. */
record DeclaredType(Class<?> raw, List<DeclaredType> arguments) implements Type {
    static final DeclaredType ANY = new DeclaredType(Object.class, List.of());

    static DeclaredType of(Type type, Map<Type, DeclaredType> variables) {
        return switch (type) {
            case Class<?> plain ->
                new DeclaredType(plain, plain.isArray() ? List.of(of(plain.getComponentType(), variables)) : List.of());
            case ParameterizedType generic ->
                new DeclaredType(
                        (Class<?>) generic.getRawType(),
                        Arrays.stream(generic.getActualTypeArguments())
                                .map(argument -> of(argument, variables))
                                .toList());
            case GenericArrayType array -> {
                DeclaredType element = of(array.getGenericComponentType(), variables);
                yield new DeclaredType(element.raw.arrayType(), List.of(element));
            }
            case WildcardType wildcard -> of(wildcard.getUpperBounds()[0], variables);
            case DeclaredType resolved -> resolved;
            default -> variables.getOrDefault(type, ANY);
        };
    }

    DeclaredType argument(int index) {
        return index < arguments.size() ? arguments.get(index) : ANY;
    }

    /**
     * Resolves a type that appears in this type's declaration. Type variables are replaced with this type's arguments.
     */
    DeclaredType member(Type type) {
        Map<Type, DeclaredType> variables = new HashMap<>();
        for (int i = 0; i < arguments.size(); i++) {
            variables.put(raw.getTypeParameters()[i], arguments.get(i));
        }
        return of(type, variables);
    }

    @Nullable
    DeclaredType supertype(Class<?> wanted) {
        if (raw == wanted) {
            return this;
        }
        for (Type parent : raw.getGenericInterfaces()) {
            DeclaredType found = member(parent).supertype(wanted);
            if (found != null) {
                return found;
            }
        }
        return null;
    }
}
