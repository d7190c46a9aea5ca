package io.ternmq.http.openapi;

import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/** The descriptions of schema properties and path parameters, from {@value #RESOURCE}. */
final class Descriptions {
    private static final String RESOURCE = "descriptions.properties";

    private final Properties texts = new Properties();

    private Descriptions() {}

    static Descriptions load() {
        Descriptions descriptions = new Descriptions();
        try (InputStream in = Objects.requireNonNull(Descriptions.class.getResourceAsStream(RESOURCE), RESOURCE)) {
            descriptions.texts.load(new InputStreamReader(in, StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(RESOURCE + " cannot be read", e);
        }
        return descriptions;
    }

    /**
     * Returns the property's description for this schema, or else the one shared by all schemas; null if there is
     * none.
     */
    @Nullable
    String ofProperty(String schema, String property) {
        return texts.getProperty(schema + "." + property, texts.getProperty(property));
    }
}
