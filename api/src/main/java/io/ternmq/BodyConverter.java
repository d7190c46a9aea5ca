package io.ternmq;

import java.lang.reflect.Type;

/**
 * Serialises and deserialises message bodies. Register it with {@link TernMQBuilder#converter} or through
 * {@link java.util.ServiceLoader}. Implementations must be thread-safe.
 */
public interface BodyConverter {

    /**
     * Returns whether this converter supports a type.
     *
     * @param type the body type
     * @return true if it can write and read the type
     */
    boolean converts(Class<?> type);

    /**
     * Serialises a body.
     *
     * @param body an object of a supported type
     * @return the bytes
     * @throws Exception on failure; the sender gets it as the cause of a {@link BodyConversionException}
     */
    byte[] write(Object body) throws Exception;

    /**
     * Deserialises a body.
     *
     * @param body the bytes
     * @param type a supported class
     * @param <T> the body type
     * @return the object
     * @throws Exception on failure; the caller gets it as the cause of a {@link BodyConversionException}
     */
    <T> T read(byte[] body, Class<T> type) throws Exception;

    /**
     * Deserialises a body of a generic type, such as a list of orders.
     *
     * @param body the bytes
     * @param type a type whose raw class is supported
     * @return the object
     * @throws Exception on failure; the caller gets it as the cause of a {@link BodyConversionException}
     */
    default Object read(byte[] body, Type type) throws Exception {
        if (type instanceof Class<?> simple) {
            return read(body, simple);
        }
        throw new BodyConversionException(getClass().getName() + " cannot read " + type.getTypeName()
                + " (expected: a class without parameters)");
    }
}
