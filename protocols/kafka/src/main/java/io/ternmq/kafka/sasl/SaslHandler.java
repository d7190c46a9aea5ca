package io.ternmq.kafka.sasl;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.problem.Limits;
import io.ternmq.kafka.api.SaslAuthenticateApi;
import io.ternmq.kafka.api.SaslHandshakeApi;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.connection.ApiTable;
import io.ternmq.kafka.connection.KafkaConnection;
import io.ternmq.kafka.connection.KafkaExchange;
import io.ternmq.node.admin.AdminThreads;
import io.ternmq.protocol.access.Authenticator;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Authenticates connections. A connection is closed if its login fails. It can log in again only to renew a provider's token (KIP-368). Thread-safe. */
public final class SaslHandler {
    private static final String PLAIN = "PLAIN";
    private static final String SCRAM_256 = "SCRAM-SHA-256";
    private static final String SCRAM_512 = "SCRAM-SHA-512";
    private static final String OAUTHBEARER = "OAUTHBEARER";

    /** Every failure takes at least this long, which hides whether a password hash was computed for the name. */
    private static final long FAILURE_MS = 500;

    private static final byte[] NO_TOKEN = new byte[0];

    private final Authenticator authenticator;
    private final AdminThreads threads;
    private final List<String> mechanisms;

    private SaslHandler(Authenticator authenticator, Limits limits) {
        this.threads = AdminThreads.forLogins("tern-kafka-login", limits);
        this.authenticator = authenticator;
        this.mechanisms = authenticator.provider() == null
                ? List.of(PLAIN, SCRAM_256, SCRAM_512)
                : List.of(PLAIN, SCRAM_256, SCRAM_512, OAUTHBEARER);
    }

    /** A connection's exchange. Confined to its event loop. */
    private static final class Login {
        boolean hasStarted;

        /** The provider's user who has logged in, and who alone may renew the login; otherwise null. */
        @Nullable
        Principal renewable;

        /** Null unless a token is expected. */
        @Nullable
        Mechanism mechanism;
    }

    /** Seeded on first use, so that it does not delay the server's start. */
    private static final class Entropy {
        static final SecureRandom RANDOM = new SecureRandom();
    }

    public static void addTo(ApiTable table, Authenticator authenticator, Limits limits) {
        var handler = new SaslHandler(authenticator, limits);
        table.add(SaslHandshakeApi.API, ApiTable.Mode.PUBLIC, handler::handshake);
        table.add(SaslAuthenticateApi.API, ApiTable.Mode.PUBLIC, handler::authenticate);
    }

    private void handshake(SaslHandshakeApi.Request request, KafkaExchange<SaslHandshakeApi.Response> exchange) {
        KafkaConnection client = exchange.connection();
        Login login = client.attachment(Login.class, Login::new);
        if (login.renewable != null && request.mechanism().equals(OAUTHBEARER) && exchange.version() > 0) {
            login.mechanism = new BearerMechanism(authenticator, client.address());
            exchange.respond(new SaslHandshakeApi.Response(KafkaError.NONE, mechanisms));
        } else if (login.hasStarted) {
            exchange.respond(new SaslHandshakeApi.Response(KafkaError.ILLEGAL_SASL_STATE, mechanisms));
        } else if (!mechanisms.contains(request.mechanism())) {
            exchange.respond(new SaslHandshakeApi.Response(KafkaError.UNSUPPORTED_SASL_MECHANISM, mechanisms));
        } else {
            login.hasStarted = true;
            client.ignoreCertificate();
            login.mechanism = switch (request.mechanism()) {
                case PLAIN -> new PlainMechanism(authenticator, client.address());
                case OAUTHBEARER -> new BearerMechanism(authenticator, client.address());
                default ->
                    new ScramMechanism(
                            authenticator,
                            client.address(),
                            request.mechanism().equals(SCRAM_256) ? 256 : 512,
                            Entropy.RANDOM);
            };
            if (exchange.version() == 0) {
                client.expectToken(this::bareToken);
            }
            exchange.respond(new SaslHandshakeApi.Response(KafkaError.NONE, mechanisms));
        }
    }

    private void authenticate(
            SaslAuthenticateApi.Request request, KafkaExchange<SaslAuthenticateApi.Response> exchange) {
        evaluate(
                exchange.connection(),
                request.authBytes(),
                step -> exchange.respond(
                        new SaslAuthenticateApi.Response(KafkaError.NONE, null, bytes(step), lifetimeMs(step.user()))),
                (error, reason) -> exchange.respond(new SaslAuthenticateApi.Response(error, reason, NO_TOKEN, 0)));
    }

    /** Returns at least 1 for a login that expires, because 0 means that it does not. */
    private long lifetimeMs(@Nullable Principal user) {
        return user != null && user.isOfProvider() ? Math.max(1, authenticator.remainingMs(user)) : 0;
    }

    private void bareToken(byte[] token, KafkaExchange<byte[]> exchange) {
        evaluate(
                exchange.connection(),
                token,
                step -> {
                    if (step.user() == null) {
                        exchange.connection().expectToken(this::bareToken);
                    }
                    exchange.respond(bytes(step));
                },
                (error, reason) -> {});
    }

    private static byte[] bytes(Mechanism.Step step) {
        return step.challenge().getBytes(StandardCharsets.UTF_8);
    }

    private void evaluate(
            KafkaConnection client,
            byte[] token,
            Consumer<Mechanism.Step> accepted,
            BiConsumer<KafkaError, String> failed) {
        Login login = client.attachment(Login.class, Login::new);
        Mechanism mechanism = login.mechanism;
        login.mechanism = null;
        if (mechanism == null) {
            fail(
                    client,
                    KafkaError.ILLEGAL_SASL_STATE,
                    "SASL token: unexpected (expected: a handshake first, and one login)",
                    failed);
            return;
        }
        Principal renewed = login.renewable;
        var delay = new CompletableFuture<Boolean>();
        client.later(FAILURE_MS, () -> delay.complete(true));
        var _ = threads.submit(() -> {
                    if (!client.isOpen()) {
                        throw new RejectedException(ErrorCode.STOPPED, "the client has disconnected");
                    }
                    Mechanism.Step step = mechanism.evaluate(text(token, mechanism.tokenBytesMax()));
                    if (renewed != null
                            && !renewed.hasIdentity(
                                    Objects.requireNonNull(step.user()).identity())) {
                        throw new RejectedException(
                                ErrorCode.UNAUTHENTICATED,
                                "token: of " + step.user() + " (expected: of " + renewed
                                        + ", who has logged in on this connection)");
                    }
                    return step;
                })
                .whenComplete((step, failure) -> client.callerLoop()
                        .execute(() -> client.guard(() -> {
                            if (failure instanceof AdminException rejection) {
                                client.later(
                                        mechanism.failureDelayMs(), () -> onRejected(client, rejection, delay, failed));
                                return;
                            }
                            Principal user = step.user();
                            if (user == null) {
                                login.mechanism = mechanism;
                            } else {
                                login.renewable = user.isOfProvider() ? user : null;
                                client.logIn(user);
                                client.countLogin();
                            }
                            accepted.accept(step);
                        })));
    }

    private static String text(byte[] token, int bytesMax) {
        if (token.length > bytesMax) {
            throw Mechanism.malformed("at most " + bytesMax + " bytes");
        }
        return new String(token, StandardCharsets.UTF_8);
    }

    /** Clients give up after a failed login, but connect again after a closed connection. */
    private static void onRejected(
            KafkaConnection client,
            AdminException rejection,
            CompletableFuture<Boolean> delay,
            BiConsumer<KafkaError, String> failed) {
        if (rejection.isTransient()) {
            client.close("cannot check the login now: " + rejection.detail());
        } else {
            var _ = delay.thenRun(
                    () -> fail(client, KafkaError.SASL_AUTHENTICATION_FAILED, rejection.detail(), failed));
        }
    }

    private static void fail(
            KafkaConnection client, KafkaError error, String reason, BiConsumer<KafkaError, String> failed) {
        // Deferred, because a response is written only after the handler of its request has returned.
        client.callerLoop()
                .execute(() -> client.guard(() -> {
                    failed.accept(error, reason);
                    client.close("login failed: " + reason);
                }));
    }
}
