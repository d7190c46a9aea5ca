package io.ternmq.protocol.codec;

import io.ternmq.admin.WireNames;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

final class RecordShape {
    private static final ClassValue<RecordShape> SHAPES = new ClassValue<>() {
        @Override
        protected RecordShape computeValue(Class<?> type) {
            return new RecordShape(type);
        }
    };

    final String name;
    final List<String> names;
    private final Map<String, Integer> indexes = new HashMap<>();
    private final List<Type> types;
    private final List<DeclaredType> typesWithoutArguments;
    private final List<Method> accessors;
    private final Constructor<?> constructor;

    private RecordShape(Class<?> type) {
        List<RecordComponent> components = List.of(type.getRecordComponents());
        name = WireNames.of(type);
        names = components.stream().map(WireNames::of).toList();
        types = components.stream().map(RecordComponent::getGenericType).toList();
        typesWithoutArguments = resolve(new DeclaredType(type, List.of()));
        names.forEach(component -> indexes.putIfAbsent(component, names.indexOf(component)));
        accessors = components.stream().map(RecordComponent::getAccessor).toList();
        accessors.forEach(accessor -> accessor.setAccessible(true));
        try {
            constructor = type.getDeclaredConstructor(
                    components.stream().map(RecordComponent::getType).toArray(Class<?>[]::new));
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException(type + " has no canonical constructor", e);
        }
        constructor.setAccessible(true);
    }

    static RecordShape of(Class<?> type) {
        return SHAPES.get(type);
    }

    /** Returns -1 if the record has no such component. */
    int indexOf(String component) {
        Integer index = indexes.get(component);
        return index == null ? -1 : index;
    }

    /** Returns the types of the components, given the record's type arguments. */
    List<DeclaredType> types(List<DeclaredType> arguments) {
        return arguments.isEmpty()
                ? typesWithoutArguments
                : resolve(new DeclaredType(constructor.getDeclaringClass(), arguments));
    }

    private List<DeclaredType> resolve(DeclaredType record) {
        return types.stream().map(record::member).toList();
    }

    @Nullable
    Object get(Object record, int index) {
        try {
            return accessors.get(index).invoke(record);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException("cannot read " + name + "." + names.get(index), e);
        }
    }

    Object create(@Nullable Object[] values) {
        try {
            return constructor.newInstance(values);
        } catch (ReflectiveOperationException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            throw new IllegalArgumentException("invalid " + name + ": " + cause.getMessage(), cause);
        }
    }
}
