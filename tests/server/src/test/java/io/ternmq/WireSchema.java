package io.ternmq;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaModifier;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.AdminOperation;
import io.ternmq.admin.Capability;
import io.ternmq.admin.WireNames;
import io.ternmq.node.ShardRequest;
import io.ternmq.protocol.codec.RecordCodec;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateType;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.platform.commons.support.ReflectionSupport;

/** Lists every name that {@link RecordCodec} and its users send or store, one per line, with its type. */
final class WireSchema {
    /** What is encoded besides shard requests, admin operations and their results. */
    private static final List<String> ROOTS = List.of(
            "io.ternmq.node.rpc.RpcFrame",
            "io.ternmq.protocol.remoting.AdminCallRequest",
            "io.ternmq.protocol.remoting.AdminCallResponse",
            "io.ternmq.server.wiring.cluster.PeerInspection$SupportFiles",
            "io.ternmq.server.wiring.cluster.PeerInspection$ProblemReport",
            "io.ternmq.coordinator.GroupReply",
            "io.ternmq.coordinator.transaction.TransactionReply",
            "io.ternmq.admin.NodeReport",
            "io.ternmq.admin.BackupAdmin$BackupSummary");

    /** Enums whose Java names are also sent as plain strings, which no annotation changes. */
    private static final List<Class<? extends Enum<?>>> SENT_AS_STRINGS =
            List.of(AdminException.Kind.class, Capability.class, ErrorCode.class);

    private final SortedSet<String> lines = new TreeSet<>();
    private final Map<String, Class<?>> described = new HashMap<>();

    private WireSchema() {}

    static SortedSet<String> of(JavaClasses classes) {
        var schema = new WireSchema();
        for (String root : ROOTS) {
            if (!classes.contain(root)) {
                throw new AssertionError(root + " has been moved or renamed; change its name in WireSchema.ROOTS");
            }
            schema.describe(classes.get(root).reflect());
        }
        for (JavaClass type : classes) {
            type.getFields().forEach(schema::addState);
            if (type.isRecord() && type.isAssignableTo(ShardRequest.class)) {
                schema.addRequest(type.reflect());
            }
        }
        AdminOperation.all().forEach(schema::addOperation);
        for (Class<? extends Enum<?>> type : SENT_AS_STRINGS) {
            for (Enum<?> constant : type.getEnumConstants()) {
                schema.lines.add("string " + name(type) + "." + constant.name());
            }
        }
        return schema.lines;
    }

    private void addState(JavaField field) {
        boolean isState = field.getRawType().isEquivalentTo(StateType.class)
                || field.getRawType().isEquivalentTo(StateKey.class);
        if (isState && field.getModifiers().contains(JavaModifier.STATIC)) {
            Object constant =
                    ReflectionSupport.tryToReadFieldValue(field.reflect(), null).getOrThrow(IllegalStateException::new);
            StateType<?> type = constant instanceof StateKey<?> key ? key.type() : (StateType<?>) constant;
            lines.add("state " + type.kind().code() + ": " + describe(type.valueClass()));
        }
    }

    private void addRequest(Class<?> request) {
        lines.add("request " + describe(request) + " -> " + describe(resultType(request)));
    }

    /** A request names its result in the one interface that makes it a {@link ShardRequest}. */
    private static Type resultType(Class<?> request) {
        return Arrays.stream(request.getGenericInterfaces())
                .filter(ParameterizedType.class::isInstance)
                .map(ParameterizedType.class::cast)
                .filter(parent -> ShardRequest.class.isAssignableFrom((Class<?>) parent.getRawType()))
                .findFirst()
                .orElseThrow()
                .getActualTypeArguments()[0];
    }

    private void addOperation(AdminOperation operation) {
        Method method = operation.method();
        lines.add("operation " + operation.name() + "(" + describeAll(method.getGenericParameterTypes()) + ") -> "
                + describe(method.getGenericReturnType()));
    }

    private String describeAll(Type[] types) {
        return Arrays.stream(types).map(this::describe).collect(Collectors.joining(", "));
    }

    /** Returns the type's name, and adds the lines of everything that it contains. */
    private String describe(Type type) {
        return switch (type) {
            case ParameterizedType generic ->
                describe(generic.getRawType()) + "<" + describeAll(generic.getActualTypeArguments()) + ">";
            case TypeVariable<?> variable ->
                "#"
                        + List.of(variable.getGenericDeclaration().getTypeParameters())
                                .indexOf(variable);
            case Class<?> plain -> describeClass(plain);
            default -> throw new AssertionError(type + " cannot be pinned; send a plain type instead");
        };
    }

    private String describeClass(Class<?> type) {
        if (type == ByteBuffer.class) {
            return describe(byte[].class); // encoded alike
        }
        if (type.isArray()) {
            return describe(type.getComponentType()) + "[]";
        }
        if (!type.isRecord() && !type.isEnum() && !(type.isSealed() && type.isInterface())) {
            boolean isBuiltIn = type.isPrimitive()
                    || type == HostAddress.class
                    || type.getName().startsWith("java.");
            if (!isBuiltIn || type == Object.class || type == Record.class) {
                throw new AssertionError(type + " cannot be pinned; send a record, an enum or a sealed interface");
            }
            return type.getSimpleName();
        }
        String name = name(type);
        Class<?> known = described.putIfAbsent(name, type);
        if (known == null) {
            addMembers(name, type);
        } else if (known != type) {
            throw new AssertionError(type + " and " + known + " have the same wire name; rename the newer one");
        }
        return name;
    }

    private void addMembers(String name, Class<?> type) {
        if (type.isEnum()) {
            WireNames.ofConstants(type).forEach(constant -> addOnce("constant " + name + "." + constant));
        } else if (type.isRecord()) {
            for (RecordComponent component : type.getRecordComponents()) {
                addOnce("field " + name + "." + WireNames.of(component) + ": " + describe(component.getGenericType()));
            }
        } else {
            for (Class<?> variant : type.getPermittedSubclasses()) {
                addOnce("variant " + name + " = " + describe(variant));
            }
        }
    }

    private void addOnce(String line) {
        if (!lines.add(line)) {
            throw new AssertionError("two members have the same wire name: " + line);
        }
    }

    /** Only the last part is sent; the enclosing types tell equal names apart. */
    private static String name(Class<?> type) {
        Class<?> outer = type.getEnclosingClass();
        return (outer == null ? "" : name(outer) + ".") + WireNames.of(type);
    }
}
