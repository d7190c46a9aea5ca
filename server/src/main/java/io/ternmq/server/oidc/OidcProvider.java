package io.ternmq.server.oidc;

import io.ternmq.UnavailableException;
import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.problem.ProblemKind;
import io.ternmq.broker.account.Secrets;
import io.ternmq.client.oauth.BearerToken;
import io.ternmq.client.oauth.OAuthClient;
import io.ternmq.engine.DaemonThreads;
import io.ternmq.protocol.access.IdentityProvider;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import java.net.URI;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.concurrent.EpochClock;

/** The server's connection to its OpenID Connect provider. It starts, and keeps working, while the provider is down. */
public final class OidcProvider implements IdentityProvider, AutoCloseable {
    /** Anyone can present a code, so sign-ins have threads of their own, and a limit. */
    private static final int SIGN_IN_THREADS = 4;

    private static final int SIGN_INS_WAITING_MAX = 64;
    private static final int KEY_TRIES_MAX = 50;
    private static final long KEY_RETRY_MS = 200;

    private final OidcSettings settings;
    private final OAuthClient provider;
    private final ProviderKeys keys;
    private final TokenVerifier verifier;
    private final ThreadPoolExecutor signIns = new ThreadPoolExecutor(
            SIGN_IN_THREADS,
            SIGN_IN_THREADS,
            0,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(SIGN_INS_WAITING_MAX),
            DaemonThreads.named("tern-oidc-sign-in"));

    public OidcProvider(OidcSettings settings, EpochClock clock) {
        this.settings = settings;
        this.provider = new OAuthClient(settings.client().issuer(), settings.trusted());
        this.keys = new ProviderKeys(provider, settings.client().issuer(), settings.keyFile());
        this.verifier = new TokenVerifier(settings, provider::isIssuer, keys, clock);
    }

    public List<HealthProblem> problems() {
        String failure = keys.failure();
        return failure == null ? List.of() : List.of(ProblemKind.PROVIDER_UNREACHABLE.at("", failure));
    }

    @Override
    public Claims verify(String token) {
        return verifier.verify(token);
    }

    @Override
    public ProviderClient client() {
        return settings.client();
    }

    @Override
    public Duration sessionTime() {
        return settings.sessionTime();
    }

    @Override
    public String authorizationUrl(String redirectUri, String state, String codeVerifier) {
        URI page;
        try {
            page = provider.knownEndpoint("authorization_endpoint")
                    .orElseThrow(
                            () -> new UnavailableException("the server has not reached the identity provider yet"));
        } catch (UnavailableException unavailable) {
            throw new RejectedException(ErrorCode.BUSY, String.valueOf(unavailable.getMessage()));
        }
        return page
                + (page.getRawQuery() == null ? "?" : "&")
                + OAuthClient.form(Map.of(
                        "response_type",
                        "code",
                        "client_id",
                        client().clientId(),
                        "scope",
                        client().scope(),
                        "redirect_uri",
                        redirectUri,
                        "state",
                        state,
                        "code_challenge_method",
                        "S256",
                        "code_challenge",
                        Base64.getUrlEncoder().withoutPadding().encodeToString(Secrets.sha256(codeVerifier))));
    }

    @Override
    public CompletableFuture<Claims> redeem(String code, String redirectUri, String codeVerifier) {
        Map<String, String> grant = Map.of(
                "grant_type",
                "authorization_code",
                "code",
                code,
                "redirect_uri",
                redirectUri,
                "code_verifier",
                codeVerifier);
        try {
            return CompletableFuture.supplyAsync(() -> verifyPatiently(token(grant)), signIns);
        } catch (RejectedExecutionException full) {
            return CompletableFuture.failedFuture(RejectedException.busy());
        }
    }

    private String token(Map<String, String> grant) {
        try {
            var self = new OAuthClient.Client(client().clientId(), settings.clientSecret());
            return BearerToken.of(provider.post("token_endpoint", self, grant), client().audience())
                    .value();
        } catch (OAuthClient.GrantException rejected) {
            throw new RejectedException(ErrorCode.UNAUTHENTICATED, String.valueOf(rejected.getMessage()));
        } catch (UnavailableException unavailable) {
            throw new RejectedException(ErrorCode.BUSY, String.valueOf(unavailable.getMessage()));
        }
    }

    /** A code works only once, so a sign-in waits for a new key instead of asking the browser to try again. */
    private Claims verifyPatiently(String token) {
        for (int tries = 1; ; tries++) {
            try {
                return verify(token);
            } catch (RejectedException rejection) {
                if (rejection.errorCode() != ErrorCode.BUSY || tries == KEY_TRIES_MAX) {
                    throw rejection;
                }
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(KEY_RETRY_MS));
            }
        }
    }

    @Override
    public void close() {
        keys.close();
        signIns.shutdownNow();
    }
}
