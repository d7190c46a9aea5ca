package io.ternmq.json;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import io.ternmq.BodyConverter;
import java.lang.reflect.Type;
import java.util.function.Supplier;

/**
 * Converts any type that Jackson supports. Times are written as strings, and unknown properties are ignored so that a
 * consumer may be older than its producer. Thread-safe.
 */
public final class JsonBodyConverter implements BodyConverter {

    private final Supplier<ObjectMapper> mapper;

    /**
     * Initialised lazily: creating a mapper takes longer than opening a queue, and the application may supply its own.
     */
    private static final class Defaults {

        static final ObjectMapper MAPPER = JsonMapper.builder()
                .addModules(new JavaTimeModule(), new Jdk8Module())
                .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .build();
    }

    /** Creates a converter with the default mapper. */
    public JsonBodyConverter() {
        this.mapper = () -> Defaults.MAPPER;
    }

    /**
     * Creates a converter with the application's mapper.
     *
     * @param mapper the mapper, which is not modified
     */
    public JsonBodyConverter(ObjectMapper mapper) {
        this.mapper = () -> mapper;
    }

    @Override
    public boolean converts(Class<?> type) {
        return true;
    }

    @Override
    public byte[] write(Object body) throws Exception {
        return mapper.get().writeValueAsBytes(body);
    }

    @Override
    public <T> T read(byte[] body, Class<T> type) throws Exception {
        return mapper.get().readValue(body, type);
    }

    @Override
    public Object read(byte[] body, Type type) throws Exception {
        ObjectMapper current = mapper.get();
        return current.readValue(body, current.constructType(type));
    }
}
