package io.ternmq.http;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.ternmq.http.auth.CrossSiteFilter;
import io.ternmq.http.auth.HttpAuthenticator;
import io.ternmq.http.auth.TrustedProxies;
import io.ternmq.http.call.AdminRequests;
import io.ternmq.http.call.CallerIdentity;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.HttpCallers;
import io.ternmq.http.call.HttpMemory;
import io.ternmq.http.call.Json;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Problem;
import io.ternmq.http.call.ProblemException;
import io.ternmq.http.call.RequestOrigin;
import io.ternmq.http.call.RequiredRole;
import io.ternmq.http.page.PageRoute;
import io.ternmq.node.Caller;
import io.ternmq.protocol.access.CountedConnection;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.limit.Owner;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Route;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.HttpException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Routes requests to operations: checks access, reads the whole body, and adds the common response headers. */
final class HttpRoutes {
    static final int BODY_BYTES_MAX = 8 * 1024 * 1024;

    private static final String PAGE_POLICY =
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; font-src 'self';"
                    + " connect-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'";

    private static final Map<CharSequence, CharSequence> COMMON_HEADERS =
            encoded(Map.of("X-Content-Type-Options", "nosniff", "Cache-Control", "no-store"));
    private static final Map<CharSequence, CharSequence> PAGE_HEADERS = encoded(Map.of(
            "X-Frame-Options", "DENY",
            "Referrer-Policy", "same-origin",
            "Cross-Origin-Resource-Policy", "same-origin",
            "Content-Security-Policy", PAGE_POLICY));

    /** Maximum body size for operations that need no authentication, such as login. */
    private static final int ANONYMOUS_BODY_BYTES_MAX = 16 * 1024;

    /** The limit on waiting admin requests bounds these, so they need not wait for memory. */
    private static final Set<String> MONITORING = Set.of(HttpCall.BASE + "/health", "/metrics");

    private static final Pattern PATH_PARAMETER = Pattern.compile("\\{(\\w+)}");

    private final Access access;
    private final AdminRequests admin;
    private final HttpCallers callers;
    private final PageRoute pages;
    private final HttpMemory clientMemory;

    private final Semaphore waitingForMemory = new Semaphore(BodyReader.WAITING_MAX);

    /**
     * @param guard rejects cross-site requests
     * @param proxies finds the client behind a reverse proxy
     */
    record Access(CrossSiteFilter guard, HttpAuthenticator authenticator, TrustedProxies proxies) {}

    /** @param pages served without authentication */
    HttpRoutes(Access access, AdminRequests admin, HttpCallers callers, PageRoute pages, HttpMemory clientMemory) {
        this.access = access;
        this.admin = admin;
        this.callers = callers;
        this.pages = pages;
        this.clientMemory = clientMemory;
    }

    Router router(Vertx vertx, List<Operation> operations) {
        Router router = Router.router(vertx);
        router.route().handler(this::protect);
        for (Operation operation : operations) {
            Route route = router.route(
                    operation.method(), PATH_PARAMETER.matcher(operation.path()).replaceAll(":$1"));
            if (operation.method().equals(HttpMethod.GET)) {
                route.method(HttpMethod.HEAD);
            }
            route.handler(context -> read(context, operation));
        }
        router.route().handler(pages::handle);
        router.route().handler(context -> rejectUnrouted(context, operations));
        router.errorHandler(400, context -> {
            String detail = "path: " + context.request().uri() + " (expected: valid URL encoding)";
            problem(context, Problem.of(400, "invalid", "Invalid request", detail));
        });
        return router;
    }

    /** Encodes headers once, because every response has them. */
    @SuppressWarnings("UndefinedEquals") // only iterated
    private static Map<CharSequence, CharSequence> encoded(Map<String, String> headers) {
        Map<CharSequence, CharSequence> encoded = new HashMap<>();
        headers.forEach(
                (name, value) -> encoded.put(HttpHeaders.createOptimized(name), HttpHeaders.createOptimized(value)));
        return encoded;
    }

    private void protect(RoutingContext context) {
        HttpServerRequest request = context.request();
        COMMON_HEADERS.forEach(context.response()::putHeader);
        if (!request.method().equals(HttpMethod.POST)) { // POST responses are never rendered as pages
            PAGE_HEADERS.forEach(context.response()::putHeader);
        }
        try {
            var _ = context.queryParams();
        } catch (HttpException malformed) {
            context.fail(400);
            return;
        }
        Problem rejected = isUtf8(request.query())
                ? access.guard.check(request, access.proxies.originOf(request))
                : Problem.invalidValue("query", "escapes that are no UTF-8", "text, or binary-key for a key of bytes");
        if (rejected == null) {
            context.next();
        } else {
            problem(context, rejected);
        }
    }

    private void rejectUnrouted(RoutingContext context, List<Operation> operations) {
        String path = context.normalizedPath();
        Set<String> allowed = new TreeSet<>();
        operations.stream()
                .filter(operation -> matches(operation.path(), path))
                .forEach(operation -> allowed.add(operation.method().name()));
        if (allowed.contains("GET") || pages.has(path)) {
            allowed.addAll(List.of("GET", "HEAD"));
        }
        String method = context.request().method().name();
        if (allowed.isEmpty() || allowed.contains(method)) {
            String detail = context.request().path() + " (expected: one of " + HttpCall.BASE + "/openapi.json)";
            problem(context, Problem.of(404, "unknown-path", "Path not found", detail));
            return;
        }
        String allow = String.join(", ", allowed);
        String detail = method + " " + context.request().path() + " (expected: " + allow + ")";
        context.response().putHeader(HttpHeaders.ALLOW, allow);
        problem(context, Problem.of(405, "unknown-method", "Method not allowed", detail));
    }

    private static boolean matches(String template, String path) {
        String[] expected = template.split("/", -1);
        String[] actual = (path.endsWith("/") ? path.substring(0, path.length() - 1) : path).split("/", -1);
        return expected.length == actual.length
                && IntStream.range(0, actual.length)
                        .allMatch(i -> expected[i].startsWith("{") || expected[i].equals(actual[i]));
    }

    private void read(RoutingContext context, Operation operation) {
        HttpServerRequest request = context.request();
        try {
            RequestOrigin origin = access.proxies.originOf(request);
            CallerIdentity caller = access.authenticator.authenticate(request, origin.address());
            int bytesMax = ANONYMOUS_BODY_BYTES_MAX;
            if (operation.requiredRole() != RequiredRole.NOTHING) {
                caller.principal().get().requireAuthenticated();
                bytesMax = BODY_BYTES_MAX;
                countAsConnection(context, caller.principal().get());
            }
            HttpMemory.Reservation memory = clientMemory.newReservation(
                    new Owner(caller.principal().get().name(), origin.address(), ""));
            context.addEndHandler(ended -> memory.close());
            Consumer<byte[]> run = body -> {
                Caller client = callers.of(context, caller, origin.address());
                new HttpCall(context, operation, admin, client, caller, new HttpCall.Incoming(origin, body, memory))
                        .run();
            };
            if (operation.body() == null
                    && (operation.requiredRole() == RequiredRole.NOTHING || MONITORING.contains(operation.path()))) {
                run.accept(new byte[0]); // they must succeed even when memory is exhausted, as by sends to a hung disk
            } else {
                new BodyReader(context, memory, waitingForMemory, bytesMax, run).start();
            }
        } catch (RejectedException rejected) {
            boolean isAnonymous =
                    rejected.errorCode() == ErrorCode.UNAUTHENTICATED && !access.authenticator.hasToken(request);
            problem(context, isAnonymous ? access.authenticator.authenticationRequired() : Problem.of(rejected));
        } catch (ProblemException invalid) {
            problem(context, invalid.problem());
        }
    }

    /** Counts a request in progress, and not its connection, which a proxy may share among users. */
    private void countAsConnection(RoutingContext context, Principal user) {
        var counted = new CountedConnection(access.authenticator.quotas());
        counted.admit(user);
        context.addEndHandler(ended -> counted.close());
    }

    /** Vert.x would replace the other bytes, so that different keys became the same. */
    private static boolean isUtf8(@Nullable String query) {
        return query == null
                || query.indexOf('%') < 0
                || ByteBufUtil.isText(
                        Unpooled.copiedBuffer(
                                URLDecoder.decode(query, StandardCharsets.ISO_8859_1), StandardCharsets.ISO_8859_1),
                        StandardCharsets.UTF_8);
    }

    static void problem(RoutingContext context, Problem problem) {
        problem.putHeaders(context.response());
        Json.respond(context.request(), problem.status(), Problem.MEDIA_TYPE, problem);
    }
}
