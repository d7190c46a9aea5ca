package io.ternmq.admin;

import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Wraps an admin that expects topic and group names in their stored, percent-encoded form. Escapes every {@link Name}
 * in arguments, and unescapes every {@link Name} in results.
 */
public final class EscapingAdmin extends ForwardingAdmin implements ServerAdmin {
    private static final ClassValue<RecordComponent[]> COMPONENTS = new ClassValue<>() {
        @Override
        protected RecordComponent[] computeValue(Class<?> type) {
            return type.getRecordComponents();
        }
    };

    private final ServerAdmin stored;

    private EscapingAdmin(ServerAdmin stored) {
        this.stored = stored;
    }

    public static ServerAdmin of(ServerAdmin stored) {
        return new EscapingAdmin(stored);
    }

    /** Returns a record of this package with its names unescaped. */
    @SuppressWarnings("unchecked") // converting a record preserves its class
    public static <T extends Record> T unescaped(T value) {
        return (T) Objects.requireNonNull(convert(value, false, NameEscaping::unescape));
    }

    public static AdminCall unescapedCall(AdminCall call) {
        return convertArguments(call, NameEscaping::unescape);
    }

    @Override
    protected @Nullable Object invoke(AdminCall call) {
        return invokeOn(stored, call);
    }

    private static @Nullable Object invokeOn(AdminAreas target, AdminCall call) {
        Method method = call.operation().method();
        try {
            Object result = convertArguments(call, NameEscaping::escape).applyTo(target);
            return convert(result, method.isAnnotationPresent(Name.class), NameEscaping::unescape);
        } catch (AdminException rejection) {
            throw new AdminException(rejection.kind(), rejection.code(), NameEscaping.unescape(rejection.detail()));
        }
    }

    private static AdminCall convertArguments(AdminCall call, UnaryOperator<String> rule) {
        Parameter[] parameters = call.operation().method().getParameters();
        List<@Nullable Object> arguments = new ArrayList<>();
        for (int i = 0; i < parameters.length; i++) {
            arguments.add(convert(call.arguments().get(i), parameters[i].isAnnotationPresent(Name.class), rule));
        }
        return new AdminCall(call.operation(), arguments);
    }

    /** Converts the names in a value. Returns the same instance if no name changes. */
    private static @Nullable Object convert(@Nullable Object value, boolean isName, UnaryOperator<String> rule) {
        if (value instanceof String text) {
            return isName ? rule.apply(text) : text;
        }
        if (value instanceof List<?> list) {
            @Nullable Object[] items = list.toArray();
            boolean isChanged = false;
            for (int i = 0; i < items.length; i++) {
                isChanged |= replace(items, i, isName, rule);
            }
            return isChanged ? Collections.unmodifiableList(Arrays.asList(items)) : list;
        }
        if (isName && value instanceof Map<?, ?> map) {
            Map<String, @Nullable Object> converted = new LinkedHashMap<>();
            map.forEach((name, item) -> converted.put(rule.apply((String) name), convert(item, false, rule)));
            return converted;
        }
        return value instanceof Record components && !isMqttFilter(value) ? convertRecord(components, rule) : value;
    }

    private static boolean isMqttFilter(Object value) {
        return (value instanceof Grant grant && grant.kind() == Grant.Kind.MQTT)
                || (value instanceof Grant.Resource resource && resource.kind() == Grant.Kind.MQTT);
    }

    private static Object convertRecord(Record value, UnaryOperator<String> rule) {
        RecordComponent[] components = COMPONENTS.get(value.getClass());
        @Nullable Object[] values = new Object[components.length];
        boolean isChanged = false;
        try {
            for (int i = 0; i < values.length; i++) {
                values[i] = components[i].getAccessor().invoke(value);
                isChanged |= replace(values, i, components[i].isAnnotationPresent(Name.class), rule);
            }
            if (!isChanged) {
                return value;
            }
            Class<?>[] types =
                    Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
            return value.getClass().getConstructor(types).newInstance(values);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot convert the names in a " + value.getClass(), e);
        }
    }

    /** Converts one element, and returns whether it has changed. */
    @SuppressWarnings("ReferenceEquality")
    private static boolean replace(@Nullable Object[] values, int index, boolean isName, UnaryOperator<String> rule) {
        Object before = values[index];
        values[index] = convert(before, isName, rule);
        return values[index] != before;
    }

    @Override
    public AdminAreas shard(String broker) {
        AdminAreas shard = stored.shard(broker);
        return new ForwardingAdmin() {
            @Override
            protected @Nullable Object invoke(AdminCall call) {
                return invokeOn(shard, call);
            }
        };
    }

    @Override
    public Set<Capability> capabilities() {
        return stored.capabilities();
    }

    @Override
    public List<String> shards() {
        return stored.shards();
    }

    @Override
    public List<String> missingShards() {
        return stored.missingShards();
    }
}
