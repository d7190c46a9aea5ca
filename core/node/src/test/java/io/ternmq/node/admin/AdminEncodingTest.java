package io.ternmq.node.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.admin.AdminCall;
import io.ternmq.admin.AdminOperation;
import io.ternmq.admin.AlertRule;
import io.ternmq.admin.DeadLetterAdmin;
import io.ternmq.admin.Grant;
import io.ternmq.admin.MessageQuery;
import io.ternmq.admin.NumberedOffset;
import io.ternmq.admin.OffsetAdmin;
import io.ternmq.admin.Page;
import io.ternmq.protocol.codec.RecordCodec;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Every operation's arguments and result survive the trip to another node. */
class AdminEncodingTest {
    private static final Map<Class<?>, Object> VALIDATED = Map.of(
            AlertRule.class, AlertRule.defaults().get(0),
            OffsetAdmin.Target.class, new OffsetAdmin.Target("orders", 1, null, null, 7L),
            NumberedOffset.class, new NumberedOffset(4, 1187),
            DeadLetterAdmin.Span.class, new DeadLetterAdmin.Span(3, 9, 1_700_000_000_000L, 2),
            DeadLetterAdmin.Resolution.class,
                    new DeadLetterAdmin.Resolution(DeadLetterAdmin.Action.REDRIVE, "repaired", List.of("orders")),
            DeadLetterAdmin.Selection.class,
                    new DeadLetterAdmin.Selection(
                            "timed out",
                            List.of("orders"),
                            Instant.EPOCH,
                            Instant.ofEpochMilli(7),
                            MessageQuery.Filter.ALL,
                            5,
                            true),
            Grant.class, Grant.parse("topic:orders*=send,receive"));

    @TestFactory
    Stream<DynamicTest> roundTrips() {
        return AdminOperation.all().stream()
                .map(operation -> DynamicTest.dynamicTest(operation.name(), () -> {
                    Random random = new Random(operation.name().hashCode());
                    Method method = operation.method();
                    List<Object> arguments = Arrays.stream(method.getGenericParameterTypes())
                            .map(type -> sample(type, null, random))
                            .toList();
                    AdminRequest sent = AdminRequest.of(new AdminCall(operation, arguments), 1, "");
                    AdminCall received = RecordCodec.decode(RecordCodec.encode(sent), AdminRequest.class)
                            .decode(RecordCodec::decode);
                    assertThat(received.arguments()).usingRecursiveComparison().isEqualTo(arguments);

                    Object result = method.getReturnType() == void.class
                            ? null
                            : sample(method.getGenericReturnType(), null, random);
                    var response = new AdminRequest.Response(RecordCodec.encode(result), null, "", "");
                    assertThat(RecordCodec.decode(RecordCodec.encode(response), AdminRequest.Response.class)
                                    .decode(operation))
                            .usingRecursiveComparison()
                            .isEqualTo(result);
                }));
    }

    /** @param variable what the type variable of a generic record stands for */
    private static Object sample(Type type, Type variable, Random random) {
        if (type instanceof ParameterizedType generic) {
            Type[] arguments = generic.getActualTypeArguments();
            Class<?> raw = (Class<?>) generic.getRawType();
            if (raw.isRecord()) {
                return record(raw, arguments[0], random);
            }
            Object first = sample(arguments[0], variable, random);
            return switch (raw.getSimpleName()) {
                case "List" -> List.of(first);
                case "Set" -> Set.of(first);
                case "Optional" -> Optional.of(first);
                default -> Map.of(first, sample(arguments[1], variable, random));
            };
        }
        if (!(type instanceof Class<?> plain)) {
            return sample(variable, null, random);
        }
        if (plain.isRecord()) {
            return VALIDATED.containsKey(plain) ? VALIDATED.get(plain) : record(plain, null, random);
        }
        if (plain.isEnum()) {
            return plain.getEnumConstants()[random.nextInt(plain.getEnumConstants().length)];
        }
        return switch (plain.getSimpleName()) {
            case "int", "Integer" -> 1 + random.nextInt(Page.LIMIT_MAX);
            case "long", "Long" -> random.nextLong();
            case "double" -> random.nextDouble();
            case "boolean", "Boolean" -> random.nextBoolean();
            case "String" -> "text " + random.nextInt();
            case "byte[]" -> new byte[] {(byte) random.nextInt()};
            case "Instant" -> Instant.ofEpochMilli(random.nextInt());
            case "Duration" -> Duration.ofMillis(random.nextInt());
            default -> throw new AssertionError(plain + " is not a plain value");
        };
    }

    private static Object record(Class<?> type, Type variable, Random random) {
        RecordComponent[] components = type.getRecordComponents();
        try {
            Constructor<?> canonical = type.getConstructor(
                    Arrays.stream(components).map(RecordComponent::getType).toArray(Class[]::new));
            return canonical.newInstance(Arrays.stream(components)
                    .map(component -> sample(component.getGenericType(), variable, random))
                    .toArray());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(type + " rejects a sample", e);
        }
    }
}
