package io.ternmq.server.schema;

import java.net.URI;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The settings {@code schema-registry.*}.
 *
 * @param url without a final slash
 * @param credentials {@code USER:PASSWORD}; empty for none
 * @param tls null for the JVM's defaults
 */
public record SchemaRegistrySettings(
        URI url, String credentials, @Nullable SSLContext tls) {
    /** Omits the password. */
    @Override
    public String toString() {
        return url.toString();
    }
}
