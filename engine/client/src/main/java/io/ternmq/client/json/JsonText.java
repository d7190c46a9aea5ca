package io.ternmq.client.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.ternmq.registry.JsonTree;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/** Writes JSON for request bodies and machine-readable output. */
public final class JsonText {

    private static final JsonFactory FACTORY = new JsonFactory();

    private JsonText() {}

    @FunctionalInterface
    public interface Content {

        void writeTo(JsonGenerator json) throws IOException;
    }

    /** Serialises one value as UTF-8. */
    public static byte[] of(Content content) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(512);
        try (JsonGenerator json = FACTORY.createGenerator(bytes)) {
            content.writeTo(json);
        } catch (IOException inMemory) {
            throw new UncheckedIOException(inMemory);
        }
        return bytes.toByteArray();
    }

    /**
     * Serialises a map, iterable, string, number, boolean or null on one line. Any other value is written as a string.
     */
    public static String line(@Nullable Object value) {
        return JsonTree.write(value);
    }
}
