package io.ternmq.cli.security;

import io.ternmq.BusyException;
import io.ternmq.InvalidRequestException;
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
import io.ternmq.protocol.access.IdentityProvider.ProviderClient;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Uses the device authorization grant (RFC 8628), so the browser can be on another machine. */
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
    private static final long INTERVAL_S = 5;
    private static final long LIFETIME_S = 600;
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
            description = "a public client at the provider (default: the server's oidc.client-id)")
    private @Nullable String clientId;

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
        }
        if (server.isConnectGiven()) {
            server.ignoreSavedOptions();
        }
        String url = console == null ? server.connect() : console;
        ProviderClient client = providerOf(url);
        Optional<Path> trusted = Optional.ofNullable(providerTrust);
        JsonObject tokens = authorize(client, trusted);
        String user = userOf(url, BearerToken.of(tokens, client.audience()));
        if (server.isConnectGiven()) {
            contexts.put(name, server.givenOptions());
            contexts.use(name);
        }
        new SavedLogin(contexts, name, context.clock()).save(client, trusted, tokens);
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
                provider.text("scope", ""));
    }

    private JsonObject authorize(ProviderClient client, Optional<Path> trusted) throws InterruptedException {
        var self = new OAuthClient.Client(client.clientId(), "");
        try {
            var provider = new OAuthClient(client.issuer(), trusted);
            JsonObject device = provider.post("device_authorization_endpoint", self, Map.of("scope", client.scope()));
            context.err()
                    .println("Open " + device.text("verification_uri_complete", device.text("verification_uri", ""))
                            + " and confirm the code " + device.text("user_code", ""));
            context.err().flush();
            return awaitTokens(provider, self, device);
        } catch (OAuthClient.GrantException | IllegalArgumentException rejected) {
            throw new InvalidRequestException("cannot sign in: " + rejected.getMessage(), rejected);
        }
    }

    private JsonObject awaitTokens(OAuthClient provider, OAuthClient.Client self, JsonObject device)
            throws InterruptedException {
        Map<String, String> grant = Map.of(
                "grant_type",
                "urn:ietf:params:oauth:grant-type:device_code",
                "device_code",
                device.text("device_code", ""));
        long intervalS = Math.max(1, device.number("interval", INTERVAL_S));
        long deadlineMs = context.clock().time() + 1_000 * device.number("expires_in", LIFETIME_S);
        while (context.clock().time() < deadlineMs) {
            TimeUnit.SECONDS.sleep(intervalS);
            try {
                return provider.post("token_endpoint", self, grant);
            } catch (OAuthClient.GrantException response) {
                if (response.error().equals("slow_down")) {
                    intervalS += INTERVAL_S;
                } else if (!response.error().equals("authorization_pending")) {
                    throw response;
                }
            }
        }
        throw new InvalidRequestException("cannot sign in: the code was not confirmed in time");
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
