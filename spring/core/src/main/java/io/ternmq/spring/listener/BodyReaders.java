package io.ternmq.spring.listener;

import io.ternmq.BodyConversionException;
import io.ternmq.ReceivedMessage;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.core.MethodParameter;
import org.springframework.core.ResolvableType;
import org.springframework.core.convert.ConversionException;
import org.springframework.core.convert.ConversionService;
import org.springframework.messaging.Message;
import org.springframework.messaging.converter.MessageConverter;
import org.springframework.messaging.converter.SmartMessageConverter;
import org.springframework.messaging.handler.annotation.support.MethodArgumentNotValidException;
import org.springframework.messaging.support.GenericMessage;
import org.springframework.validation.BeanPropertyBindingResult;
import org.springframework.validation.SmartValidator;
import org.springframework.validation.Validator;
import org.springframework.validation.annotation.ValidationAnnotationUtils;

/**
 * Builds the functions that convert a received message to a listener's body parameter or batch element. The body is
 * converted and validated in the same way for {@code T}, {@code Optional<T>}, {@code Message<T>} and any nesting of
 * these. A tombstone, which has a null body, gives null for every {@code T}. Thread-safe.
 */
final class BodyReaders {

    private final @Nullable MessageConverter custom;
    private final ConversionService conversion;
    private final @Nullable Validator validator;

    /** @param custom the application's converter, which is tried first */
    BodyReaders(@Nullable MessageConverter custom, ConversionService conversion, @Nullable Validator validator) {
        this.custom = custom;
        this.conversion = conversion;
        this.validator = validator;
    }

    /** @param type the parameter's type or its element type, from {@link ListenerTypes#concrete} */
    Function<ReceivedMessage, @Nullable Object> of(MethodParameter parameter, ResolvableType type) {
        Class<?> raw = type.toClass();
        if (raw == ReceivedMessage.class) {
            return message -> message;
        }
        if (raw == Message.class || raw == GenericMessage.class) {
            Function<ReceivedMessage, @Nullable Object> payload = of(parameter, type.getGeneric(0));
            return message -> {
                Object body = payload.apply(message);
                return body == null
                        ? new Tombstone(ListenerHeaders.of(message))
                        : new GenericMessage<>(body, ListenerHeaders.of(message));
            };
        }
        if (raw == Optional.class) {
            Function<ReceivedMessage, @Nullable Object> value = of(parameter, type.getGeneric(0));
            return message -> message.body().length == 0 ? Optional.empty() : Optional.ofNullable(value.apply(message));
        }
        MethodParameter target = new BodyParameter(parameter, type);
        Function<ReceivedMessage, Object> body = validated(parameter, message -> convert(message, target));
        return message -> message.isBodyNull() ? null : body.apply(message);
    }

    /** Spring's own messages cannot have a null payload. */
    private static final class Tombstone extends GenericMessage<Object> {
        private static final long serialVersionUID = 1;

        Tombstone(Map<String, Object> headers) {
            super("null", headers);
        }

        @Override
        @SuppressWarnings("NullAway")
        public Object getPayload() {
            return null;
        }
    }

    private Object convert(ReceivedMessage message, MethodParameter target) {
        Class<?> raw = target.getParameterType();
        if (raw == byte[].class) {
            return message.body();
        }
        if (custom != null) {
            Message<byte[]> bytes = new GenericMessage<>(message.body(), ListenerHeaders.of(message));
            Object converted = custom instanceof SmartMessageConverter smart
                    ? smart.fromMessage(bytes, raw, target)
                    : custom.fromMessage(bytes, raw);
            if (converted != null) {
                return converted;
            }
        }
        if (raw == Object.class) {
            return message.body();
        }
        if (raw == String.class || raw == CharSequence.class) {
            return message.text();
        }
        return BeanUtils.isSimpleValueType(raw)
                ? simpleValue(message, raw)
                : message.asType(target.getGenericParameterType());
    }

    private Object simpleValue(ReceivedMessage message, Class<?> target) {
        String text = message.text();
        if (text.startsWith("\"")) { // a JSON string, as written for enums and dates
            return message.as(target);
        }
        try {
            Object value = conversion.convert(text, target);
            if (value != null) {
                return value;
            }
        } catch (ConversionException e) {
            throw new BodyConversionException("a body could not be read as " + target.getName(), e);
        }
        throw new BodyConversionException("an empty body could not be read as " + target.getName());
    }

    private Function<ReceivedMessage, Object> validated(
            MethodParameter parameter, Function<ReceivedMessage, Object> reader) {
        Validator checks = validator;
        Optional<Object[]> groups = Arrays.stream(parameter.getParameterAnnotations())
                .map(ValidationAnnotationUtils::determineValidationHints)
                .filter(Objects::nonNull)
                .findFirst();
        if (checks == null || groups.isEmpty()) {
            return reader;
        }
        Object[] hints = groups.get();
        return message -> {
            Object body = reader.apply(message);
            BeanPropertyBindingResult result = new BeanPropertyBindingResult(body, "body");
            if (checks instanceof SmartValidator smart) {
                smart.validate(body, result, hints);
            } else {
                checks.validate(body, result);
            }
            if (result.hasErrors()) {
                throw new MethodArgumentNotValidException(ListenerHeaders.with(message), parameter, result);
            }
            return body;
        };
    }

    /**
     * Presents a body type as a method parameter, because Spring's converters accept a generic type only in that form.
     */
    private static final class BodyParameter extends MethodParameter {

        private final ResolvableType type;

        BodyParameter(MethodParameter original, ResolvableType type) {
            super(original);
            this.type = type;
        }

        @Override
        public Class<?> getParameterType() {
            return type.toClass();
        }

        @Override
        public Type getGenericParameterType() {
            return type.getType();
        }
    }
}
