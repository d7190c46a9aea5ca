package io.ternmq.runtime.message;

import io.ternmq.BodyConversionException;
import io.ternmq.BodyConverter;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Serialises and deserialises message bodies. Throws {@link BodyConversionException} if no converter supports the type
 * or the conversion fails.
 */
public final class Converters {

    private final List<BodyConverter> converters;

    public Converters(List<BodyConverter> converters) {
        this.converters = List.copyOf(converters);
    }

    public byte[] write(Object body) {
        if (body instanceof byte[] bytes) {
            return bytes;
        }
        if (body instanceof String text) {
            return text.getBytes(StandardCharsets.UTF_8);
        }
        try {
            return converterOf(body.getClass()).write(body);
        } catch (Exception e) {
            throw failed("a body of " + body.getClass().getName() + " could not be written", e);
        }
    }

    public <T> T read(byte[] body, Class<T> type) {
        if (type == byte[].class) {
            return type.cast(body);
        }
        if (type == String.class) {
            return type.cast(new String(body, StandardCharsets.UTF_8));
        }
        try {
            return converterOf(type).read(body, type);
        } catch (Exception e) {
            throw failed("a body of " + body.length + " bytes could not be read as " + type.getName(), e);
        }
    }

    public Object read(byte[] body, Type type) {
        if (type instanceof Class<?> simple) {
            return read(body, simple);
        }
        if (!(type instanceof ParameterizedType parameterized && parameterized.getRawType() instanceof Class<?> raw)) {
            throw new BodyConversionException(type.getTypeName() + " (expected: a class, with or without parameters)");
        }
        try {
            return converterOf(raw).read(body, type);
        } catch (Exception e) {
            throw failed("a body of " + body.length + " bytes could not be read as " + type.getTypeName(), e);
        }
    }

    private static BodyConversionException failed(String what, Exception cause) {
        return cause instanceof BodyConversionException known ? known : new BodyConversionException(what, cause);
    }

    private BodyConverter converterOf(Class<?> type) {
        for (BodyConverter converter : converters) {
            if (converter.converts(type)) {
                return converter;
            }
        }
        throw new BodyConversionException("no converter for " + type.getName()
                + " (expected: bytes, a String, or a type supported by a BodyConverter that is configured "
                + "or on the class path; for JSON, add ternmq-json, or in Spring Boot its starter for Jackson)");
    }
}
