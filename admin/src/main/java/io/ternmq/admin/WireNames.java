package io.ternmq.admin;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;

/** Looks up the names that are sent to other processes: the {@link WireName}, or else the Java name. Thread-safe. */
public final class WireNames {
    private static final ClassValue<String> TYPES = new ClassValue<>() {
        @Override
        protected String computeValue(Class<?> type) {
            return declared(type, type.getSimpleName());
        }
    };

    private static final ClassValue<List<String>> CONSTANTS = new ClassValue<>() {
        @Override
        protected List<String> computeValue(Class<?> type) {
            return Arrays.stream(type.getEnumConstants())
                    .map(constant -> ofConstant(type, ((Enum<?>) constant).name()))
                    .toList();
        }
    };

    private WireNames() {}

    public static String of(Class<?> type) {
        return TYPES.get(type);
    }

    public static String of(RecordComponent component) {
        return declared(component, component.getName());
    }

    public static String of(Method method) {
        return declared(method, method.getName());
    }

    @SuppressWarnings("EnumOrdinal") // an index into the names, which never leaves this process
    public static String of(Enum<?> constant) {
        return ofConstants(constant.getDeclaringClass()).get(constant.ordinal());
    }

    /** Returns the names of an enum's constants, in the order of their declaration. */
    public static List<String> ofConstants(Class<?> type) {
        return CONSTANTS.get(type);
    }

    private static String ofConstant(Class<?> type, String javaName) {
        try {
            return declared(type.getDeclaredField(javaName), javaName);
        } catch (NoSuchFieldException e) {
            throw new IllegalStateException(type + " has no field for its constant " + javaName, e);
        }
    }

    private static String declared(AnnotatedElement element, String javaName) {
        WireName name = element.getAnnotation(WireName.class);
        return name == null ? javaName : name.value();
    }
}
