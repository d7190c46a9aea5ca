package io.ternmq.spring.boot.console;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Properties of the console inside the application.
 *
 * @param enabled Whether to serve the console and REST API of the default queue. Needs io.ternmq:ternmq-web.
 * @param host Address to listen on. Unless it is loopback, every request needs the token or a user's login.
 * @param port Port to listen on; 0 for any free one.
 * @param token Secret of at least 16 characters that gives full access. If set, loopback needs a login too. By default
 *     generated in the file http-token when the console listens beyond loopback.
 * @param directory Directory of the generated token and the key of users' secrets. By default that of a file: queue, or
 *     ./ternmq-console for a database.
 * @param hostNames Host names under which browsers reach the console, besides localhost and IP addresses.
 */
@ConfigurationProperties("ternmq.console")
public record ConsoleProperties(
        @DefaultValue("false") boolean enabled,
        @DefaultValue("127.0.0.1") String host,
        @DefaultValue("9880") int port,
        @Nullable String token,
        @Nullable Path directory,
        @DefaultValue List<String> hostNames) {

    /** Omits the token. */
    @Override
    public String toString() {
        return "Console at " + host + ":" + port;
    }
}
