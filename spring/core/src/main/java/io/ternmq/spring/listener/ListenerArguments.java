package io.ternmq.spring.listener;

import io.ternmq.BodyConversionException;
import io.ternmq.ReceivedMessage;
import io.ternmq.spring.Acknowledgement;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.core.DefaultParameterNameDiscoverer;
import org.springframework.core.KotlinDetector;
import org.springframework.core.MethodParameter;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedMethod;
import org.springframework.messaging.Message;
import org.springframework.messaging.handler.annotation.Payload;
import org.springframework.messaging.handler.invocation.HandlerMethodArgumentResolver;
import org.springframework.util.ClassUtils;

/** Supplies the arguments of one listener method. Each parameter's source is decided at startup. Thread-safe. */
final class ListenerArguments {

    private final List<Argument> arguments = new ArrayList<>();
    private final int parameterCount;
    private @Nullable Function<ReceivedMessage, @Nullable Object> batchElement;
    private boolean acknowledges;
    private boolean hasBody;

    @FunctionalInterface
    private interface Argument {

        /** @param input the message, or for a batch the list of converted elements */
        @Nullable
        Object of(Object input, Acknowledgement acknowledgement) throws Exception;
    }

    /** @throws IllegalArgumentException if a parameter cannot be supplied */
    ListenerArguments(
            Method method,
            @Nullable KotlinFunction kotlin,
            ListenerTypes types,
            boolean isBatch,
            HandlerMethodArgumentResolver headers,
            BodyReaders bodies) {
        MethodParameter[] parameters = new AnnotatedMethod(method).getMethodParameters();
        this.parameterCount = parameters.length;
        for (MethodParameter parameter : parameters) {
            if (ListenerResults.isContinuation(parameter.getParameterType())) {
                continue;
            }
            parameter.initParameterNameDiscovery(new DefaultParameterNameDiscoverer());
            int index = parameter.getParameterIndex();
            boolean hasDefault = kotlin != null && kotlin.hasDefault(index);
            if (parameter.getParameterType() == Acknowledgement.class) {
                acknowledges = true;
                arguments.add((input, acknowledgement) -> acknowledgement);
            } else if (headers.supportsParameter(parameter)) {
                MethodParameter header = hasDefault ? new NullableParameter(parameter) : parameter;
                arguments.add((input, acknowledgement) -> headers.resolveArgument(
                        header, isBatch ? ListenerHeaders.none(input) : ListenerHeaders.with((ReceivedMessage) input)));
            } else if (hasDefault && hasBody && !isMessage(parameter)) {
                arguments.add((input, acknowledgement) -> null);
            } else {
                Class<?> valueClass = kotlin == null ? null : kotlin.valueClass(index);
                ResolvableType type = valueClass != null
                        ? ResolvableType.forClass(valueClass)
                        : types.concrete(types.of(method.getGenericParameterTypes()[index]));
                arguments.add(isBatch ? batch(parameter, type, bodies) : body(parameter, type, hasDefault, bodies));
                hasBody = true;
            }
        }
        if (isBatch && batchElement == null) {
            throw new IllegalArgumentException("batch without a List (expected: a parameter of type List)");
        }
    }

    private static boolean isMessage(MethodParameter parameter) {
        return parameter.hasParameterAnnotation(Payload.class)
                || parameter.getParameterType() == ReceivedMessage.class
                || Message.class.isAssignableFrom(parameter.getParameterType());
    }

    private Argument batch(MethodParameter parameter, ResolvableType type, BodyReaders bodies) {
        if (batchElement != null || (type.toClass() != List.class && type.toClass() != Collection.class)) {
            throw new IllegalArgumentException(
                    "batch with a parameter of type " + type + " (expected: one parameter of type List)");
        }
        batchElement = bodies.of(parameter, type.getGeneric(0));
        return (elements, acknowledgement) -> elements;
    }

    private static Argument body(
            MethodParameter parameter, ResolvableType type, boolean hasDefault, BodyReaders bodies) {
        Payload payload = parameter.getParameterAnnotation(Payload.class);
        if (payload != null && !payload.expression().isEmpty()) {
            throw new IllegalArgumentException("@Payload: '" + payload.expression() + "' (expected: no expression)");
        }
        boolean isNullable =
                (hasDefault || (payload != null && !payload.required())) && type.toClass() != Optional.class;
        Function<ReceivedMessage, @Nullable Object> reader = bodies.of(parameter, type);
        boolean rejectsNull = parameter.getParameterType().isPrimitive()
                || (KotlinDetector.isKotlinReflectPresent()
                        && KotlinDetector.isKotlinType(parameter.getDeclaringClass())
                        && !parameter.isOptional());
        return (input, acknowledgement) -> {
            ReceivedMessage message = (ReceivedMessage) input;
            Object body = isNullable && message.body().length == 0 ? null : reader.apply(message);
            if (body == null && rejectsNull && !hasDefault) {
                throw new BodyConversionException("a tombstone for a parameter of type " + type
                        + " (expected: a type that can be null, or an Optional)");
            }
            return body;
        };
    }

    boolean acknowledges() {
        return acknowledges;
    }

    @Nullable
    Object batchElement(ReceivedMessage message) {
        return Objects.requireNonNull(batchElement, "batch").apply(message);
    }

    /**
     * Returns the arguments of one call. For a Kotlin suspend function, the last element is left null for the
     * continuation.
     *
     * @param input the message, or for a batch the list of {@link #batchElement}s
     */
    Object[] of(Object input, Acknowledgement acknowledgement) throws Exception {
        Object[] values = new Object[parameterCount];
        for (int i = 0; i < arguments.size(); i++) {
            values[i] = arguments.get(i).of(input, acknowledgement);
        }
        return values;
    }

    /** Makes Spring resolve a missing header to null even for a primitive type, so that Kotlin's default applies. */
    private static final class NullableParameter extends MethodParameter {

        private final MethodParameter original;

        NullableParameter(MethodParameter original) {
            super(original);
            this.original = original;
        }

        @Override
        public Annotation[] getParameterAnnotations() {
            return original.getParameterAnnotations();
        }

        @Override
        public Class<?> getParameterType() {
            return ClassUtils.resolvePrimitiveIfNecessary(original.getParameterType());
        }

        @Override
        public Type getGenericParameterType() {
            return original.getParameterType().isPrimitive() ? getParameterType() : original.getGenericParameterType();
        }

        @Override
        public Class<?> getNestedParameterType() {
            return ClassUtils.resolvePrimitiveIfNecessary(original.getNestedParameterType());
        }
    }
}
