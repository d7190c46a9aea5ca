package io.ternmq.http.call;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.EscapingAdmin;
import io.ternmq.admin.Page;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.node.Caller;
import io.ternmq.node.admin.AdminCaller;
import io.ternmq.node.admin.AdminLane;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.RejectedException;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.RoutingContext;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One HTTP request and its response. Confined to the connection's event loop, unless a method says otherwise. */
public final class HttpCall {
    public static final String BASE = "/api/v1";

    public static final Parameter<String> CURSOR =
            Parameter.text("cursor", "Continues after a page: the value of its next property.");

    public static final Parameter<Integer> LIMIT =
            Parameter.number("limit", 1, Page.LIMIT_MAX, "Maximum number of items; 50 by default.");

    public static final Parameter<String> BROKER =
            Parameter.filter("broker", "Only the shard with this broker name; all shards by default.");
    public static final int LIMIT_DEFAULT = 50;

    private static final int EMPTY_BODY_BYTES_MAX = 64;
    private static final Pattern EMPTY_BODY = Pattern.compile("\\s*(\\{\\s*}|null|\"\")?\\s*");
    private static final Logger LOG = LoggerFactory.getLogger(HttpCall.class);

    private final RoutingContext context;
    private final Context loop;
    private final Operation operation;
    private final AdminRequests admin;
    private final Caller client;
    private final CallerIdentity caller;
    private final Incoming incoming;
    private final Query query;
    private final ResponseWriter writer;
    private AdminLane lane = AdminLane.GENERAL;
    private List<String> missing = List.of();

    /**
     * @param body must not be modified
     * @param memory charged for the body and the objects parsed from it
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Incoming(RequestOrigin origin, byte[] body, HttpMemory.Reservation memory) {}

    /** @param client the caller, whose memory share is closed once the response is flushed */
    public HttpCall(
            RoutingContext context,
            Operation operation,
            AdminRequests admin,
            Caller client,
            CallerIdentity caller,
            Incoming incoming) {
        this.context = context;
        this.loop = context.vertx().getOrCreateContext();
        this.operation = operation;
        this.admin = admin;
        this.client = client;
        this.caller = caller;
        this.incoming = incoming;
        this.query = new Query(context.queryParams(), operation.parameters());
        this.writer = new ResponseWriter(
                context,
                client.memory(),
                limit -> admin.limits()
                        .hit(limit, client.address().nameOf(client.principal().name(), "")));
    }

    /** Runs the operation's handler. Exceptions become problem responses. */
    public void run() {
        try {
            if (!operation.isAudited()) {
                operation.requiredRole().check(client.principal());
            }
            query.validate();
            rejectUnexpectedBody();
            if (incoming.body().length > 0) {
                BodyEncodings.requireDecoded(request().headers());
            }
            operation.handler().accept(this);
        } catch (RuntimeException failed) {
            problem(problemOf(deniedOr(failed)));
        }
    }

    /**
     * Returns the given failure, or a permission error if the caller lacks the required role. This hides validation
     * errors from unauthorized callers.
     */
    private RuntimeException deniedOr(RuntimeException failure) {
        try {
            operation.requiredRole().check(client.principal());
            return failure;
        } catch (RejectedException denied) {
            return denied;
        }
    }

    /**
     * Rejects a request body if the operation takes none, because options in that body would be silently ignored. An
     * empty object is allowed, because some clients always send one.
     */
    private void rejectUnexpectedBody() {
        byte[] body = incoming.body();
        if (operation.body() == null
                && body.length > 0
                && (body.length > EMPTY_BODY_BYTES_MAX
                        || !EMPTY_BODY
                                .matcher(new String(body, StandardCharsets.UTF_8))
                                .matches())) {
            throw ProblemException.invalid(
                    "body", body.length + " bytes", "none; this operation takes its parameters in the query");
        }
    }

    /**
     * Rejects the request if it has a parameter that the handler has not read. {@link #execute} and {@code then} make
     * this check automatically; a handler that uses neither must call this method before it acts.
     */
    public void requireParametersRead() {
        query.requireAllRead();
    }

    /** Returns whether the parameter is present, without marking it as read. */
    public boolean has(Parameter<?> parameter) {
        return query.has(parameter.name());
    }

    public <T> T require(Parameter<T> parameter) {
        return Problem.require(parameter.name(), get(parameter), parameter.expected());
    }

    public RequestOrigin origin() {
        return incoming.origin();
    }

    public boolean isHead() {
        return request().method().equals(HttpMethod.HEAD);
    }

    /** @return a future that completes when the part is flushed; null if no memory is available now */
    public @Nullable Future<Void> tryWrite(Buffer part) {
        return writer.write(part);
    }

    public String path(String name) {
        String value = context.pathParam(name);
        if (value == null) {
            throw new IllegalStateException("path: " + operation.path() + " has no {" + name + "}");
        }
        return value;
    }

    /** Returns the parameter's value, or null if it is absent; rejects an invalid value. */
    public <T> @Nullable T get(Parameter<T> parameter) {
        String text = query.read(parameter.name());
        return text == null ? null : parameter.parse(text);
    }

    public <T> T get(Parameter<T> parameter, T otherwise) {
        T value = get(parameter);
        return value == null ? otherwise : value;
    }

    public Page.Request page() {
        return new Page.Request(get(CURSOR, ""), get(LIMIT, LIMIT_DEFAULT));
    }

    public Caller client() {
        return client;
    }

    public Context loop() {
        return loop;
    }

    /** Runs an action once the response has been sent or the client has disconnected. */
    public void onEnd(Runnable action) {
        context.addEndHandler(ended -> action.run());
    }

    /** Returns the caller's name for the audit log; empty if the caller is anonymous. */
    public String callerName() {
        return caller.name();
    }

    /** Returns the current time in epoch milliseconds. */
    public long timeMs() {
        return admin.timeMs();
    }

    public HttpServerRequest request() {
        return context.request();
    }

    /** Returns the raw response, for streaming. */
    public HttpServerResponse response() {
        return context.response();
    }

    /** Returns the request body as a message's body. It is not copied, and must not be modified. */
    public byte[] bodyBytes() {
        BodyEncodings.requireRaw(request(), incoming.body().length);
        return incoming.body();
    }

    /** Parses the request body as JSON; rejects a body that does not match the type. */
    public <T> T body(Class<T> type) {
        BodyEncodings.requireUnicode(request().headers(), incoming.body());
        return Json.read(incoming.body(), type, incoming.memory()::add);
    }

    /** Parses the request body as a document that people edit. */
    public @Nullable Object bodyTree() {
        BodyEncodings.requireUnicode(request().headers(), incoming.body());
        return Json.tree(incoming.body(), incoming.memory()::add);
    }

    public <T> T body(Class<T> type, T otherwise) {
        return incoming.body().length == 0 ? otherwise : body(type);
    }

    /**
     * Rejects a create-only request ({@code If-None-Match: *}) if the resource already exists, and an update-only one
     * ({@code If-Match: *}) if it does not. The check and the change that follows are not atomic. Admin threads only.
     *
     * @param lookup throws {@link AdminException.Kind#NOT_FOUND} if the resource does not exist
     */
    public void checkPrecondition(Supplier<?> lookup) {
        if ("*".equals(request().getHeader("If-Match"))) {
            var _ = lookup.get();
        }
        if ("*".equals(request().getHeader("If-None-Match"))
                && AdminException.ifFound(lookup).isPresent()) {
            throw new AdminException(AdminException.Kind.INVALID, Problem.EXISTS, "this name is already in use");
        }
    }

    /**
     * Runs an admin request and responds with its result as JSON. For a GET, the function may read query parameters,
     * because the check for unread parameters runs after it. That is safe because a GET changes nothing.
     */
    public void respond(Function<AdminAreas, ?> request) {
        if (isRead()) {
            submit(true, onShard(request), this::json, this::problem);
        } else {
            execute(request, this::json);
        }
    }

    public void respondNoContent(Consumer<AdminAreas> request) {
        execute(
                areas -> {
                    request.accept(areas);
                    return true;
                },
                done -> noContent());
    }

    /**
     * Runs an admin request and passes its result to {@code next} on this event loop; a rejection becomes a problem
     * response.
     */
    public <T> void execute(Function<AdminAreas, T> request, Consumer<T> next) {
        execute(request, next, this::problem);
    }

    /** Chooses the threads for this call's admin requests. */
    public HttpCall in(AdminLane chosen) {
        lane = chosen;
        return this;
    }

    /** Runs an admin request and passes its result or problem to a callback on this event loop. */
    public <T> void execute(Function<AdminAreas, T> request, Consumer<T> next, Consumer<Problem> otherwise) {
        Function<ServerAdmin, T> scoped = onShard(request);
        requireParametersRead();
        submit(isRead(), scoped, next, otherwise);
    }

    /**
     * Like {@link #execute}, for a GET whose request may read query parameters. The request gets the whole server, and
     * the shards that the call addresses.
     */
    public <T> void read(
            BiFunction<ServerAdmin, AdminAreas, T> request, Consumer<T> next, Consumer<Problem> otherwise) {
        Function<ServerAdmin, AdminAreas> addressed = onShard(areas -> areas);
        submit(true, all -> request.apply(EscapingAdmin.of(all), addressed.apply(all)), next, otherwise);
    }

    private boolean isRead() {
        return operation.method().equals(HttpMethod.GET);
    }

    /** Like {@link #respond}, for a read that waits for another process and must not hold up other reads. */
    public void respondSlowly(Function<AdminAreas, ?> request) {
        submit(false, onShard(request), this::json, this::problem);
    }

    private record Result<T>(T value, List<String> missing) {}

    private <T> Function<ServerAdmin, T> onShard(Function<AdminAreas, T> request) {
        String broker = get(BROKER);
        return stored -> {
            ServerAdmin all = EscapingAdmin.of(stored);
            return request.apply(broker == null ? all : all.shard(broker));
        };
    }

    /** @param isLarge whether the request must wait until the results of earlier ones have been consumed */
    public void respondBytes(String type, boolean isLarge, Function<ServerAdmin, byte[]> request) {
        requireParametersRead();
        submit(isLarge, request, result -> bytes(type, Buffer.buffer(result)), this::problem);
    }

    private <T> void submit(
            boolean isPaced, Function<ServerAdmin, T> request, Consumer<T> next, Consumer<Problem> otherwise) {
        admin.submit(
                lane,
                new AdminCaller(
                        client.principal(), origin().address(), caller.name().isEmpty() ? "http" : caller.name()),
                loop,
                isPaced,
                all -> new Result<>(request.apply(all), all.missingShards()),
                future -> then(
                        future,
                        result -> {
                            missing = result.missing;
                            next.accept(result.value);
                        },
                        otherwise));
    }

    public boolean hasShards() {
        return operation.parameters().contains(BROKER);
    }

    /** Returns the shards that were unreachable, and whose data is therefore missing from the latest admin result. */
    public List<String> missingShards() {
        return missing;
    }

    /** Passes a future's result or problem to a callback on this event loop. */
    private <T> void then(CompletableFuture<T> result, Consumer<T> next, Consumer<Problem> otherwise) {
        CompletableFuture<T> _ = result.whenComplete((value, failure) -> loop.runOnContext(nothing -> {
            if (failure != null) {
                Throwable cause = failure instanceof CompletionException ? failure.getCause() : null;
                otherwise.accept(problemOf(cause == null ? failure : cause));
                return;
            }
            try {
                next.accept(value);
            } catch (RuntimeException failed) {
                otherwise.accept(problemOf(failed));
            }
        }));
    }

    /**
     * Returns a callback that passes a result to {@code next}, and turns a rejection or failure into a problem
     * response.
     */
    public <T> Callback<T> then(
            Consumer<T> next, Function<RejectedException, Problem> rejected, Function<String, Problem> unknown) {
        requireParametersRead();
        return new Callback<>() {
            @Override
            public void onSuccess(T result) {
                try {
                    next.accept(result);
                } catch (RuntimeException failed) {
                    problem(problemOf(failed));
                }
            }

            @Override
            public void onRejected(RejectedException rejection) {
                problem(rejected.apply(rejection));
            }

            @Override
            public void onUnknown(String detail) {
                problem(unknown.apply(detail));
            }
        };
    }

    public void json(Object value) {
        json(200, value);
    }

    public void json(int status, Object value) {
        end(status, "application/json", Json.line(Json.withMissing(value, missing)));
    }

    public void text(int status, String type, String text) {
        end(status, type, Buffer.buffer(text));
    }

    public void bytes(String type, Buffer bytes) {
        end(200, type, bytes);
    }

    public void noContent() {
        write(204, null, Buffer.buffer());
    }

    public void problem(Problem problem) {
        if (!response().headWritten()) {
            problem.putHeaders(response());
        }
        write(problem.status(), Problem.MEDIA_TYPE, Json.line(problem));
    }

    private void end(int status, String type, Buffer responseBody) {
        requireParametersRead();
        write(status, type, responseBody);
    }

    private void write(int status, @Nullable String type, Buffer responseBody) {
        if (!writer.end(status, type, responseBody)) {
            response().headers().remove("Content-Encoding");
            problem(Problem.of(
                    429,
                    "busy",
                    "Too many responses in flight",
                    "response: " + responseBody.length()
                            + " bytes do not fit in memory now; read a smaller page, or fewer pages at once"));
        }
    }

    private Problem problemOf(Throwable failure) {
        if (failure instanceof ProblemException invalid) {
            return invalid.problem();
        }
        if (failure instanceof AdminException rejected) {
            return Problem.of(rejected);
        }
        if (failure instanceof RejectedException rejected) {
            return Problem.of(rejected);
        }
        LOG.error("{} {} failed", operation.method(), operation.path(), failure);
        return Problem.of(500, "failed", "Internal server error", "see the server log for details");
    }
}
