package io.ternmq.cli.operator;

import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.ServerOptions;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The options that select how {@code tern alert} reaches the server: either with {@code --connect}, like every other
 * command, or through the server's HTTP port.
 */
final class AlertOptions {
    /**
     * The minimum request timeout. It is long because, for a test notification, the server waits for an external
     * service to respond.
     */
    private static final Duration TIMEOUT_MIN = Duration.ofSeconds(60);

    private static final String DEFAULT_URL = "http://127.0.0.1:8080";

    @Mixin
    private final ServerOptions server = new ServerOptions();

    @Option(
            names = "--http",
            paramLabel = "URL",
            description = "use this HTTP address instead of --connect (default: $TERN_HTTP; with a token, "
                    + DEFAULT_URL + ")")
    private @Nullable String url;

    /**
     * Uses HTTP if {@code --http} or {@code --token} is given, or if {@code TERN_HTTP} or {@code TERN_HTTP_TOKEN} is set
     * and {@code --connect} is not given.
     */
    int administer(CommandContext context, ServerOptions.AdminWork<Integer, RuntimeException> work) {
        Duration timeout = Collections.max(List.of(server.timeout(), TIMEOUT_MIN));
        String address = url != null ? url : System.getenv("TERN_HTTP");
        boolean isImplied =
                !server.isConnectGiven() && (address != null || !server.token().isEmpty());
        if (url != null || (!server.isHttp() && (server.isTokenGiven() || isImplied))) {
            return ServerOptions.complete(
                    server.http(context, "--http", address == null ? DEFAULT_URL : address, timeout)
                            .admin(),
                    work);
        }
        return server.administer(context, false, timeout, work);
    }
}
