package io.ternmq.admin;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Wraps an admin that expects topic and group names in their stored, percent-encoded form. Escapes every {@link Name}
 * in arguments, and unescapes every {@link Name} in results.
 */
public final class EscapingAdmin extends ForwardingAdmin implements ServerAdmin {
    private static final Set<String> TOPIC_CREATIONS =
            Set.of("topics.create", "topics.createWithTotal", "topics.put", "topics.putWithTotal");

    private static final ClassValue<RecordComponent[]> COMPONENTS = new ClassValue<>() {
        @Override
        protected RecordComponent[] computeValue(Class<?> type) {
            return type.getRecordComponents();
        }
    };

    /** For each record, the components in which {@link #convert} may find a name. */
    private static final ClassValue<List<Component>> WITH_NAMES = new ClassValue<>() {
        @Override
        protected List<Component> computeValue(Class<?> type) {
            RecordComponent[] all = COMPONENTS.get(type);
            return IntStream.range(0, all.length)
                    .mapToObj(i -> new Component(i, all[i].getAccessor(), all[i].getAnnotation(Name.class)))
                    .filter(Component::mayHaveNames)
                    .toList();
        }
    };

    private record Component(
            int index, Method accessor, @Nullable Name marker) {
        boolean mayHaveNames() {
            Class<?> type = accessor.getReturnType();
            boolean isFinal = Modifier.isFinal(type.getModifiers()); // also true of primitives and arrays
            return marker != null || type.isRecord() || !isFinal;
        }
    }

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
        return (T) Objects.requireNonNull(convert(value, null, NameConversion.TO_SHOWN));
    }

    public static AdminCall unescapedCall(AdminCall call) {
        return convertArguments(call, NameConversion.TO_SHOWN);
    }

    @Override
    protected @Nullable Object invoke(AdminCall call) {
        return invokeOn(stored, call);
    }

    private static @Nullable Object invokeOn(AdminAreas target, AdminCall call) {
        Method method = call.operation().method();
        try {
            requireIntendedName(target, call);
            Object result = convertArguments(call, NameConversion.TO_STORED).applyTo(target);
            return convert(result, method.getAnnotation(Name.class), NameConversion.TO_SHOWN);
        } catch (AdminException rejection) {
            throw new AdminException(rejection.kind(), rejection.code(), NameEscaping.unescape(rejection.detail()));
        }
    }

    /** Rejects the creation of a topic or group whose name would be shown otherwise than it was typed. */
    private static void requireIntendedName(AdminAreas target, AdminCall call) {
        boolean isGroup = call.operation().name().equals("groups.put");
        if (!(isGroup || TOPIC_CREATIONS.contains(call.operation().name()))
                || !(call.arguments().getFirst() instanceof String name)) {
            return;
        }
        boolean isDots = name.equals(".") || name.equals("..");
        if (isDots || (isGroup && !name.equals(name.strip()))) {
            Supplier<Object> lookup = isGroup
                    ? () -> target.groups().settings(NameEscaping.escapeGroup(name))
                    : () -> target.topics().settings(NameEscaping.escape(name));
            if (AdminException.ifFound(lookup).isEmpty()) {
                throw AdminException.invalidValue(
                        "name",
                        "'" + name + "'",
                        isDots ? "a name other than . and .." : "no space at its start or end");
            }
        }
    }

    private static AdminCall convertArguments(AdminCall call, NameConversion rule) {
        Parameter[] parameters = call.operation().method().getParameters();
        List<@Nullable Object> arguments = new ArrayList<>();
        for (int i = 0; i < parameters.length; i++) {
            arguments.add(convert(call.arguments().get(i), parameters[i].getAnnotation(Name.class), rule));
        }
        return new AdminCall(call.operation(), arguments);
    }

    /** Converts the names in a value. */
    private static @Nullable Object convert(@Nullable Object value, @Nullable Name marker, NameConversion rule) {
        if (value instanceof String text) {
            return marker == null ? text : rule.apply(marker.value(), text);
        }
        if (value instanceof List<?> list) {
            @Nullable Object[] items = list.toArray();
            boolean isChanged = false;
            for (int i = 0; i < items.length; i++) {
                isChanged |= replace(items, i, marker, rule);
            }
            return isChanged ? Collections.unmodifiableList(Arrays.asList(items)) : list;
        }
        if (marker != null && value instanceof Map<?, ?> map) {
            Map<String, @Nullable Object> converted = new LinkedHashMap<>();
            map.forEach((name, item) ->
                    converted.put(rule.apply(marker.value(), (String) name), convert(item, null, rule)));
            return converted;
        }
        if (value instanceof Grant grant) {
            return new Grant(grant.kind(), rule.pattern(grant.kind(), grant.pattern()), grant.rights());
        } else if (value instanceof Grant.Resource on) {
            return new Grant.Resource(on.kind(), rule.pattern(on.kind(), on.pattern()));
        }
        return value instanceof Record components ? convertRecord(components, rule) : value;
    }

    @SuppressWarnings("ReferenceEquality")
    private static Object convertRecord(Record value, NameConversion rule) {
        try {
            Map<Integer, @Nullable Object> changed = new HashMap<>();
            for (Component component : WITH_NAMES.get(value.getClass())) {
                Object before = component.accessor.invoke(value);
                Object after = convert(before, component.marker, rule);
                if (after != before) {
                    changed.put(component.index, after);
                }
            }
            if (changed.isEmpty()) {
                return value;
            }
            RecordComponent[] components = COMPONENTS.get(value.getClass());
            @Nullable Object[] values = new Object[components.length];
            for (int i = 0; i < values.length; i++) {
                values[i] = changed.containsKey(i)
                        ? changed.get(i)
                        : components[i].getAccessor().invoke(value);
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
    private static boolean replace(@Nullable Object[] values, int index, @Nullable Name marker, NameConversion rule) {
        Object before = values[index];
        values[index] = convert(before, marker, rule);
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
