package io.ternmq.cli;

import io.ternmq.cli.admin.HttpAdminChannel;
import io.ternmq.cli.terminal.UsageException;
import io.ternmq.client.admin.AdminChannel;
import io.ternmq.client.admin.RemoteAdmin;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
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

    @Option(
            names = "--token",
            paramLabel = "TOKEN",
            description = "for HTTP: a user's token, or the content of the file http-token in the server's data "
                    + "directory (default: $TERN_HTTP_TOKEN)")
    private @Nullable String token;

    int administer(CommandContext context, ServerOptions.AdminWork work) throws IOException {
        Duration timeout = Collections.max(List.of(server.timeout(), TIMEOUT_MIN));
        Optional<AdminChannel> http = httpChannel(timeout);
        return http.isPresent()
                ? work.run(new RemoteAdmin(http.get()))
                : server.administer(context, false, timeout, work);
    }

    /**
     * Returns a channel over HTTP if {@code --http} or {@code --token} is given. Also returns one if {@code TERN_HTTP}
     * or {@code TERN_HTTP_TOKEN} is set and {@code --connect} is not given. Otherwise returns empty.
     */
    private Optional<AdminChannel> httpChannel(Duration timeout) {
        String address = url != null ? url : System.getenv("TERN_HTTP");
        String bearer = token != null ? token : System.getenv().getOrDefault("TERN_HTTP_TOKEN", "");
        boolean isGiven = url != null || token != null;
        if (!isGiven && (server.isConnectGiven() || (address == null && bearer.isEmpty()))) {
            return Optional.empty();
        }
        try {
            return Optional.of(new HttpAdminChannel(address == null ? DEFAULT_URL : address, bearer, timeout));
        } catch (IllegalArgumentException invalid) {
            throw new UsageException("--http: '" + address + "' (expected: an address such as " + DEFAULT_URL + ")");
        }
    }
}
