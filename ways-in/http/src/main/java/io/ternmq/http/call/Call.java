package io.ternmq.http.call;

import io.netty.buffer.Unpooled;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.manage.Audit;
import io.ternmq.broker.manage.Desk;
import io.ternmq.broker.manage.Page;
import io.ternmq.broker.request.Answer;
import io.ternmq.broker.request.Client;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.internal.buffer.BufferInternal;
import io.vertx.ext.web.RoutingContext;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A request that is to be answered. In the event loop of its connection only, unless a method says otherwise. */
public final class Call {
    /** Where the API begins. */
    public static final String BASE = "/api/v1";

    /** Where the next page begins. */
    public static final Parameter<String> CURSOR =
            Parameter.text("cursor", "Goes on where a page ended: what it gave as next.");

    /** Items on a page. */
    public static final Parameter<Integer> LIMIT =
            Parameter.number("limit", 1, Page.LIMIT_MAX, "So many items at most; 50 when it is not given.");

    /** The {@link #LIMIT} when it is not given. */
    public static final int LIMIT_DEFAULT = 50;

    private static final int EMPTY_BODY_BYTES_MAX = 64;
    private static final Pattern EMPTY_BODY = Pattern.compile("\\s*(\\{\\s*}|null|\"\")?\\s*");
    private static final Logger LOG = LoggerFactory.getLogger(Call.class);

    private final RoutingContext context;
    private final Context loop;
    private final Operation operation;
    private final AdminRequests admin;
    private final Client client;
    private final Visitor who;
    private final Incoming incoming;
    private final Query query;
    private final ResponseWriter writer;
    private boolean isNoted;
    private @Nullable ClusterReader cluster;

    /**
     * What was read of a request.
     *
     * @param origin of the request
     * @param body all of it; not to be changed
     * @param memory is charged for the body, and for what is parsed from it
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Incoming(RequestOrigin origin, byte[] body, HttpMemory.Reservation memory) {}

    /**
     * @param client makes the request; its memory is closed when the response has been flushed
     * @param who is behind it
     */
    public Call(
            RoutingContext context,
            Operation operation,
            AdminRequests admin,
            Client client,
            Visitor who,
            Incoming incoming) {
        this.context = context;
        this.loop = context.vertx().getOrCreateContext();
        this.operation = operation;
        this.admin = admin;
        this.client = client;
        this.who = who;
        this.incoming = incoming;
        this.query = new Query(context.queryParams(), operation.parameters());
        this.writer = new ResponseWriter(context, client.memory());
    }

    /** Has the operation answer. What it throws is answered, too. */
    public void run() {
        try {
            operation.needed().check(client.principal());
            query.validate();
            rejectUnexpectedBody();
            operation.handler().accept(this);
        } catch (RuntimeException failed) {
            problem(problemOf(failed));
        }
    }

    /** Options in the body of an operation that takes none would be ignored. Some clients always send an empty object. */
    private void rejectUnexpectedBody() {
        byte[] body = incoming.body();
        if (operation.body() == null
                && body.length > 0
                && (body.length > EMPTY_BODY_BYTES_MAX
                        || !EMPTY_BODY
                                .matcher(new String(body, StandardCharsets.UTF_8))
                                .matches())) {
            throw new ProblemException(Problem.wrongValue(
                    "body", body.length + " bytes", "none; this operation takes its parameters in the query"));
        }
    }

    /**
     * Rejects the request if it has a parameter that the handler has not read. A handler that acts without {@link #ask}
     * or {@code then} calls this first.
     */
    public void requireParametersRead() {
        query.requireAllRead();
    }

    /** @return whether the parameter is given; that does not count as reading it */
    public boolean has(Parameter<?> parameter) {
        return query.has(parameter.name());
    }

    /** @return the value of a {@link Parameter#required required} parameter */
    public <T> T require(Parameter<T> parameter) {
        return Problem.needed(parameter.name(), get(parameter), parameter.expected());
    }

    /** @return where the request comes from */
    public RequestOrigin origin() {
        return incoming.origin();
    }

    /** @return the method of the operation: GET also for a HEAD request */
    public HttpMethod method() {
        return operation.method();
    }

    /** @return whether the response has headers only */
    public boolean isHead() {
        return request().method().equals(HttpMethod.HEAD);
    }

    /** @return completes when a part of a streamed response is flushed; null if there is no memory for it now */
    public @Nullable Future<Void> tryWrite(Buffer part) {
        return writer.write(part);
    }

    /** What the answer looks at is the whole cluster from now on. */
    public void readsFrom(ClusterReader all) {
        cluster = all;
    }

    /** @return reads from all shards; null where this server has everything */
    public @Nullable ClusterReader cluster() {
        return cluster;
    }

    /** @return a part of the path */
    public String path(String name) {
        String value = context.pathParam(name);
        if (value == null) {
            throw new IllegalStateException("path: " + operation.path() + " has no {" + name + "}");
        }
        return value;
    }

    /** @return the parameter's value, or null when it is not given; refuses one that is wrong */
    public <T> @Nullable T get(Parameter<T> parameter) {
        String text = query.read(parameter.name());
        return text == null ? null : parameter.parse(text);
    }

    /** @return the parameter's value, or that when it is not given */
    public <T> T get(Parameter<T> parameter, T otherwise) {
        T value = get(parameter);
        return value == null ? otherwise : value;
    }

    /** @return by name, as the caller wrote them, those of the parameters that are given */
    public Map<String, String> written(List<Parameter<?>> parameters) {
        Map<String, String> given = new LinkedHashMap<>();
        for (Parameter<?> parameter : parameters) {
            String value = query.read(parameter.name());
            if (value != null) {
                given.put(parameter.name(), value);
            }
        }
        return given;
    }

    /** @return which page is asked for, by {@link #CURSOR} and {@link #LIMIT} */
    public Page.Request page() {
        return new Page.Request(get(CURSOR, ""), get(LIMIT, LIMIT_DEFAULT));
    }

    /** @return who makes the request */
    public Client client() {
        return client;
    }

    /** @return the event loop of the connection */
    public Context loop() {
        return loop;
    }

    /** Has something done once the answer has left, or nobody waits for it any more. */
    public void whenEnded(Runnable step) {
        context.addEndHandler(ended -> step.run());
    }

    /** @return under which name is noted what the request does; empty when nobody says who he is */
    public String who() {
        return who.name();
    }

    /** @return the time, in milliseconds since 1970 */
    public long timeMs() {
        return admin.timeMs();
    }

    /** @return the part of the path that has the name; null when it has none */
    @Nullable
    String part(String name) {
        return context.pathParam(name);
    }

    /** @return the request, for what is special about it */
    public HttpServerRequest request() {
        return context.request();
    }

    /** @return the response, for who writes it part by part */
    public HttpServerResponse response() {
        return context.response();
    }

    /** @return what the request brought; not to be changed */
    public Buffer body() {
        return BufferInternal.buffer(Unpooled.wrappedBuffer(incoming.body()));
    }

    /** @return the same bytes, not copied and not to be changed */
    public byte[] bodyBytes() {
        return incoming.body();
    }

    /** @return what the request brought as JSON; refuses what is no such object */
    public <T> T body(Class<T> type) {
        return Json.read(incoming.body(), type, incoming.memory()::add);
    }

    /** @return the same, or that when the request brought nothing */
    public <T> T body(Class<T> type, T otherwise) {
        return incoming.body().length == 0 ? otherwise : body(type);
    }

    /** Asks the broker, and answers with what it says. */
    public void answer(Function<Desk, ?> request) {
        ask(request, this::json);
    }

    /** Asks the broker, and answers with the list that it gives. */
    public void answerList(Function<Desk, List<?>> request) {
        ask(request, items -> json(Map.of("items", items)));
    }

    /** Asks the broker, and answers with the page that it gives. */
    public <T> void answerPage(Function<Desk, Page<T>> request) {
        ask(request, this::page);
    }

    /** Answers with a page. */
    public void page(Page<?> page) {
        Map<String, Object> answer = new LinkedHashMap<>();
        answer.put("items", page.items());
        if (page.next() != null) {
            answer.put("next", page.next());
        }
        json(answer);
    }

    /** Asks the broker and goes on with the answer in this event loop; a refusal is answered. */
    public <T> void ask(Function<Desk, T> request, Consumer<T> next) {
        ask(request, next, this::problem);
    }

    /** Asks the broker and goes on with the answer, or with what went wrong, in this event loop. */
    public <T> void ask(Function<Desk, T> request, Consumer<T> next, Consumer<Problem> otherwise) {
        requireParametersRead();
        then(admin.submit(client, loop, request), next, otherwise);
    }

    /** Goes on with a result in this event loop; a failure is answered. */
    public <T> void then(CompletableFuture<T> result, Consumer<T> next) {
        then(result, next, this::problem);
    }

    /** Goes on with a result, or with what went wrong, in this event loop. */
    public <T> void then(CompletableFuture<T> result, Consumer<T> next, Consumer<Problem> otherwise) {
        requireParametersRead();
        CompletableFuture<T> unused = result.whenComplete((value, failure) -> loop.runOnContext(nothing -> {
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

    /** @return goes on with what was done; what was refused, or fails, is answered */
    public <T> Answer<T> then(Consumer<T> next) {
        requireParametersRead();
        return new Answer<>() {
            @Override
            public void done(T result) {
                try {
                    next.accept(result);
                } catch (RuntimeException failed) {
                    problem(problemOf(failed));
                }
            }

            @Override
            public void refused(RefusedException why) {
                problem(Problem.of(why));
            }

            @Override
            public void unknown(String detail) {
                problem(Problem.of(500, "failed", "The server failed", detail));
            }
        };
    }

    /** Answers with an object as JSON. */
    public void json(Object value) {
        json(200, value);
    }

    /** Answers with an object as JSON. */
    public void json(int status, Object value) {
        end(status, "application/json", Json.line(value));
    }

    /** Answers with text. */
    public void text(int status, String type, String text) {
        end(status, type, Buffer.buffer(text));
    }

    /** Answers with bytes of that media type. */
    public void bytes(String type, Buffer bytes) {
        end(200, type, bytes);
    }

    /** Answers as somebody else has, who was asked for it. */
    public void answer(int status, String type, Buffer answer) {
        end(status, type.isEmpty() ? null : type, answer, "done");
    }

    /** Answers that it is done, and nothing more. */
    public void done() {
        end(204, null, Buffer.buffer(), "done");
    }

    /** What is asked changes nothing after all. */
    public void doNotNote() {
        isNoted = true;
    }

    /** Answers with what went wrong. */
    public void problem(Problem problem) {
        if (!response().headWritten()) {
            problem.putHeaders(response());
        }
        end(
                problem.status(),
                Problem.MEDIA_TYPE,
                Buffer.buffer(Json.bytes(problem)).appendString("\n"),
                "refused: " + problem.detail());
    }

    private void end(int status, String type, Buffer answer) {
        requireParametersRead();
        end(status, type, answer, "done");
    }

    /** What is to be noted is noted before it is answered. */
    private void end(int status, @Nullable String type, Buffer answer, String outcome) {
        if (operation.deed() == null || isNoted) {
            write(status, type, answer);
            return;
        }
        isNoted = true;
        AuditLine line = AuditLine.of(operation.deed(), this, outcome);
        var unused = admin.submit(client, loop, desk -> {
                    desk.audit().note(line.action(), line.subject(), line.bytes());
                    return true;
                })
                .whenComplete((noted, failure) -> loop.runOnContext(nothing -> {
                    if (failure != null) {
                        LOG.warn("Not noted in {}: {}: {}", Audit.TOPIC, line, failure.toString());
                    }
                    write(status, type, answer);
                }));
    }

    private void write(int status, @Nullable String type, Buffer answer) {
        if (!writer.end(status, type, answer)) {
            response().headers().remove("Content-Encoding");
            problem(Problem.of(
                    429,
                    "busy",
                    "Too many responses in flight",
                    "response: " + answer.length() + " bytes (expected: a smaller page, or fewer reads at once)"));
        }
    }

    private Problem problemOf(Throwable failure) {
        if (failure instanceof ProblemException wrong) {
            return wrong.problem();
        }
        if (failure instanceof RefusedException refused) {
            return Problem.of(refused);
        }
        LOG.error("{} {} failed", operation.method(), operation.path(), failure);
        return Problem.of(500, "failed", "The server failed", "the server's log says why");
    }
}
