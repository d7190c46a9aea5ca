package io.ternmq.http.api;

import io.ternmq.http.auth.ServerToken;
import io.ternmq.http.auth.SessionCookies;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Problem;
import io.ternmq.http.call.RequiredRole;
import io.ternmq.http.call.ResponseSchema;
import io.ternmq.protocol.access.Authenticator;
import io.ternmq.protocol.access.IdentityProvider.ProviderSignIn;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The console's sign-in through an identity provider, by authorization code with PKCE. The browser's tab keeps the
 * state and the verifier, and the provider returns to the console's own page. Each step therefore works on any node, and
 * the session cookie can stay {@code SameSite=Strict}.
 */
public record ProviderLoginResource(ProviderSignIn provider, Authenticator authentication, SessionCookies cookies) {
    private static final String PATH = HttpCall.BASE + "/login/provider";
    private static final String CONSOLE = "the address of the console";

    public record SignInBody(@Nullable String redirectUri) {}

    /** @param url the provider's page, to which the browser goes next */
    public record SignIn(String url, String state, String verifier) {}

    public record CodeBody(
            @Nullable String code,
            @Nullable String verifier,
            @Nullable String redirectUri) {
        /** Omits secrets. */
        @Override
        public String toString() {
            return "code for " + redirectUri;
        }
    }

    public List<Operation> operations() {
        return List.of(
                Operation.post(PATH, "Begins a browser's sign-in through the identity provider.")
                        .accepts(SignInBody.class)
                        .requires(RequiredRole.NOTHING)
                        .responds(SignIn.class, this::begin),
                Operation.post(
                                PATH + "/code",
                                "Starts a session with the provider's authorization code, and sets a cookie.")
                        .accepts(CodeBody.class)
                        .requires(RequiredRole.NOTHING)
                        .responds(ResponseSchema.NOTHING, this::finish));
    }

    private void begin(HttpCall call) {
        String redirectUri = Problem.require("redirectUri", call.body(SignInBody.class).redirectUri, CONSOLE);
        String state = ServerToken.randomText();
        String verifier = ServerToken.randomText() + ServerToken.randomText();
        call.json(new SignIn(provider.authorizationUrl(redirectUri, state, verifier), state, verifier));
    }

    private void finish(HttpCall call) {
        CodeBody body = call.body(CodeBody.class);
        var _ = provider.redeem(
                        Problem.require("code", body.code, "the provider's authorization code"),
                        Problem.require("redirectUri", body.redirectUri, CONSOLE),
                        Problem.require("verifier", body.verifier, "the one from the begin of this sign-in"))
                .thenApply(authentication::byClaims)
                .whenComplete((user, failure) -> call.loop().runOnContext(nothing -> {
                    if (failure == null) {
                        cookies.begin(cookies.newSession(true, user.identity()), call);
                        call.noContent();
                    } else {
                        call.problem(Problem.of(
                                failure.getCause() instanceof RejectedException rejection
                                        ? rejection
                                        : new RejectedException(
                                                ErrorCode.FAILED, "the sign-in failed: " + failure.getCause())));
                    }
                }));
    }
}
