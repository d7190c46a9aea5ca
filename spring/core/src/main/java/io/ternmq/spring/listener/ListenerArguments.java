package io.ternmq.spring.listener;

import io.ternmq.ReceivedMessage;
import io.ternmq.spring.Acknowledgement;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.core.DefaultParameterNameDiscoverer;
import org.springframework.core.MethodParameter;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedMethod;
import org.springframework.messaging.handler.annotation.Payload;
import org.springframework.messaging.handler.invocation.HandlerMethodArgumentResolver;

/** Supplies the arguments of one listener method. Each parameter's source is decided at startup. Thread-safe. */
final class ListenerArguments {

    private final List<Argument> arguments = new ArrayList<>();
    private final int parameterCount;
    private @Nullable Function<ReceivedMessage, Object> batchElement;
    private boolean acknowledges;

    @FunctionalInterface
    private interface Argument {

        /** @param input the message, or for a batch the list of converted elements */
        @Nullable
        Object of(Object input, Acknowledgement acknowledgement) throws Exception;
    }

    /** @throws IllegalArgumentException if a parameter cannot be supplied */
    ListenerArguments(
            Method method,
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
            if (parameter.getParameterType() == Acknowledgement.class) {
                acknowledges = true;
                arguments.add((input, acknowledgement) -> acknowledgement);
            } else if (headers.supportsParameter(parameter)) {
                arguments.add((input, acknowledgement) -> headers.resolveArgument(
                        parameter,
                        isBatch ? ListenerHeaders.none(input) : ListenerHeaders.with((ReceivedMessage) input)));
            } else {
                ResolvableType type =
                        types.concrete(types.of(method.getGenericParameterTypes()[parameter.getParameterIndex()]));
                arguments.add(isBatch ? batch(parameter, type, bodies) : body(parameter, type, bodies));
            }
        }
        if (isBatch && batchElement == null) {
            throw new IllegalArgumentException("batch without a List (expected: a parameter of type List)");
        }
    }

    private Argument batch(MethodParameter parameter, ResolvableType type, BodyReaders bodies) {
        if (batchElement != null || (type.toClass() != List.class && type.toClass() != Collection.class)) {
            throw new IllegalArgumentException(
                    "batch with a parameter of type " + type + " (expected: one parameter of type List)");
        }
        batchElement = bodies.of(parameter, type.getGeneric(0));
        return (elements, acknowledgement) -> elements;
    }

    private static Argument body(MethodParameter parameter, ResolvableType type, BodyReaders bodies) {
        Payload payload = parameter.getParameterAnnotation(Payload.class);
        if (payload != null && !payload.expression().isEmpty()) {
            throw new IllegalArgumentException("@Payload: '" + payload.expression() + "' (expected: no expression)");
        }
        boolean isNullable = payload != null && !payload.required() && type.toClass() != Optional.class;
        Function<ReceivedMessage, Object> reader = bodies.of(parameter, type);
        return (input, acknowledgement) -> {
            ReceivedMessage message = (ReceivedMessage) input;
            return isNullable && message.body().length == 0 ? null : reader.apply(message);
        };
    }

    boolean acknowledges() {
        return acknowledges;
    }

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
}
