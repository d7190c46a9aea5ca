package io.ternmq.cli.security;

import io.ternmq.BusyException;
import io.ternmq.InvalidRequestException;
import io.ternmq.admin.text.TextFile;
import io.ternmq.cli.client.Contexts;
import io.ternmq.cli.client.SavedLogin;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.ServerOptions;
import io.ternmq.cli.rest.RestConnection;
import io.ternmq.cli.terminal.CommonOptions;
import io.ternmq.cli.terminal.UsageException;
import io.ternmq.client.json.JsonObject;
import io.ternmq.client.oauth.BearerToken;
import io.ternmq.client.oauth.OAuthClient;
import io.ternmq.client.oauth.OAuthParameters;
import io.ternmq.protocol.access.IdentityProvider.ProviderClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Prefers the {@link DeviceFlow}, with which the browser can be on another machine. */
@Command(
        name = "login",
        description = {
            "Signs in through the server's identity provider, and saves the tokens in the context. With --connect, it "
                    + "first saves that context, by default as 'default', and selects it.",
            "With --json it prints an object: context, user."
        },
        footer = {
            "  tern login --connect https://mq.example.com:8080",
            "  tern login --context prod --console https://mq.example.com:8080",
            "  tern login --forget"
        })
final class LoginCommand implements Callable<Integer> {
    /** Fixed, because providers such as Cognito compare the port of a redirect URI too. */
    private static final int REDIRECT_PORT = 8250;

    private static final int PORT_MAX = 65_535;
    private static final int BUSY_TRIES_MAX = 10;

    private final CommandContext context;
    private final Contexts contexts = Contexts.ofUser();

    @Mixin
    private final ServerOptions server = new ServerOptions();

    @Mixin
    private final CommonOptions common = new CommonOptions();

    @Option(names = "--console", paramLabel = "URL", description = "the server's HTTP address, if --connect is not one")
    private @Nullable String console;

    @Option(
            names = "--client-id",
            paramLabel = "ID",
            description = "a client at the provider (default: the server's oidc.client-id)")
    private @Nullable String clientId;

    @Option(
            names = "--client-secret-file",
            paramLabel = "FILE",
            description = "file with that client's secret, which Google requires (default: the client is public)")
    private @Nullable Path clientSecretFile;

    @Option(
            names = "--redirect-port",
            paramLabel = "PORT",
            description = "instead of confirming a code, sign in with a browser on this machine, which returns to "
                    + "http://localhost:PORT/ (default: " + REDIRECT_PORT + ", if the provider has no device flow)")
    private @Nullable Integer redirectPort;

    @Option(
            names = "--provider-trust",
            paramLabel = "FILE",
            description = "PEM file with the provider's CA certificates (default: those of the JVM)")
    private @Nullable Path providerTrust;

    @Option(names = "--forget", description = "delete the context's saved tokens instead")
    private boolean forgets;

    LoginCommand(CommandContext context) {
        this.context = context;
    }

    @Override
    public Integer call() throws InterruptedException {
        String name = server.context().orElse("default");
        if (!server.isConnectGiven() && server.context().isEmpty()) {
            throw new UsageException("--connect: missing (expected: the server's address, or a context)");
        } else if (forgets) {
            contexts.deleteLogin(name);
            return context.print(common, Map.of("context", name), "context " + name + " is logged out");
        } else if (console == null && !RestConnection.isHttp(server.connect())) {
            throw new UsageException(
                    "--console: missing (expected: the server's HTTP address, which names its provider)");
        } else if (redirectPort != null && (redirectPort < 1 || redirectPort > PORT_MAX)) {
            throw new UsageException("--redirect-port: " + redirectPort + " (expected: 1.." + PORT_MAX + ")");
        }
        if (server.isConnectGiven()) {
            server.ignoreSavedOptions();
        }
        String url = console == null ? server.connect() : console;
        ProviderClient client = providerOf(url);
        Optional<Path> trusted = Optional.ofNullable(providerTrust);
        String secret = clientSecret();
        JsonObject tokens = authorize(client, secret, trusted);
        String user = userOf(url, BearerToken.of(tokens, client.audience()));
        if (server.isConnectGiven()) {
            contexts.put(name, server.givenOptions());
            contexts.use(name);
        }
        new SavedLogin(contexts, name, context.clock()).save(client, secret, trusted, tokens);
        if (tokens.text("refresh_token", "").isEmpty()) {
            tell("The provider gave no refresh token, so this login ends when its token expires. Most providers give "
                    + "one if the server's oidc.scope includes offline_access.");
        }
        return context.print(
                common, Map.of("context", name, "user", user), "context " + name + " is logged in as " + user);
    }

    private ProviderClient providerOf(String url) {
        JsonObject provider = server.httpWithToken(url, "").get("/login").object("provider");
        if (provider.names().isEmpty()) {
            throw new InvalidRequestException(url + " has no identity provider (expected: a server with oidc.issuer)");
        }
        return new ProviderClient(
                provider.text("issuer", ""),
                provider.text("audience", ""),
                clientId == null ? provider.text("clientId", "") : clientId,
                provider.text("scope", ""),
                provider.text("parameters", ""));
    }

    private String clientSecret() {
        try {
            return clientSecretFile == null
                    ? ""
                    : TextFile.read(clientSecretFile).strip();
        } catch (IOException unreadable) {
            throw new UsageException("--client-secret-file: " + clientSecretFile + ": " + unreadable.getMessage());
        }
    }

    private JsonObject authorize(ProviderClient client, String secret, Optional<Path> trusted)
            throws InterruptedException {
        var self = new OAuthClient.Client(client.clientId(), secret);
        try {
            var provider = new OAuthClient(client.issuer(), trusted);
            Map<String, String> request = OAuthParameters.parse(client.parameters());
            request.put("scope", client.scope());
            if (redirectPort == null && provider.hasEndpoint(OAuthClient.DEVICE_ENDPOINT)) {
                return new DeviceFlow(provider, self, context.clock(), this::tell, TimeUnit.SECONDS::sleep)
                        .run(request);
            }
            return new BrowserFlow(provider, self, context.clock(), this::tell)
                    .run(request, redirectPort == null ? REDIRECT_PORT : redirectPort);
        } catch (OAuthClient.GrantException | IllegalArgumentException rejected) {
            throw new InvalidRequestException("cannot sign in: " + rejected.getMessage(), rejected);
        }
    }

    private void tell(String line) {
        context.err().println(line);
        context.err().flush();
    }

    /** The server is busy while it fetches a new key of the provider. */
    private String userOf(String url, BearerToken token) throws InterruptedException {
        for (int tries = 1; ; tries++) {
            try {
                return server.httpWithToken(url, token.value()).get("/login").text("name", "");
            } catch (BusyException busy) {
                if (tries == BUSY_TRIES_MAX) {
                    throw busy;
                }
                TimeUnit.SECONDS.sleep(1);
            }
        }
    }
}
