package io.ternmq.http.call;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.Merges;
import io.ternmq.admin.Page;
import io.ternmq.admin.common.FirstItems;
import io.vertx.core.http.HttpMethod;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One operation of the REST API.
 *
 * @param path with placeholders in braces, such as {@code /api/v1/topics/{topic}}
 * @param body the type of the request body; null for none, {@link Object} for any
 * @param acceptsRawBody whether a non-JSON body is accepted as is
 * @param isAudited whether the role check is left to the admin interface, which writes rejections to the audit log
 * @param handler runs on the connection's event loop
 */
public record Operation(
        HttpMethod method,
        String path,
        String summary,
        List<Parameter<?>> parameters,
        @Nullable Class<?> body,
        boolean acceptsRawBody,
        RequiredRole requiredRole,
        boolean isAudited,
        boolean isPerShard,
        ResponseSchema response,
        Consumer<HttpCall> handler) {

    public Operation {
        parameters = List.copyOf(parameters);
    }

    /** Returns a copy that a client can restrict to one shard with {@link HttpCall#BROKER}. */
    public Operation perShard() {
        return perShard(parameters);
    }

    /** Adapts this operation to a multi-shard server by adding the broker parameter, if the operation is per shard. */
    public Operation withShards() {
        return isPerShard ? perShard(Merges.concat(parameters, List.of(HttpCall.BROKER))) : this;
    }

    private Operation perShard(List<Parameter<?>> all) {
        return new Operation(
                method, path, summary, all, body, acceptsRawBody, requiredRole, isAudited, true, response, handler);
    }

    public Operation withHandler(Consumer<HttpCall> other) {
        return new Operation(
                method,
                path,
                summary,
                parameters,
                body,
                acceptsRawBody,
                requiredRole,
                isAudited,
                isPerShard,
                response,
                other);
    }

    public static Builder get(String path, String summary) {
        return new Builder(HttpMethod.GET, path, summary);
    }

    public static Builder post(String path, String summary) {
        return new Builder(HttpMethod.POST, path, summary);
    }

    public static Builder put(String path, String summary) {
        return new Builder(HttpMethod.PUT, path, summary);
    }

    public static Builder delete(String path, String summary) {
        return new Builder(HttpMethod.DELETE, path, summary);
    }

    /** Builds an operation; finish with one of the {@code returns} or {@code responds} methods. Not thread-safe. */
    public static final class Builder {
        private final HttpMethod method;
        private final String path;
        private final String summary;
        private final List<Parameter<?>> parameters = new ArrayList<>();
        private @Nullable Class<?> body;
        private boolean acceptsRawBody;
        private boolean isAudited;
        private RequiredRole requiredRole;

        private Builder(HttpMethod method, String path, String summary) {
            this.requiredRole = method.equals(HttpMethod.GET) ? RequiredRole.READER : RequiredRole.OPERATOR;
            this.method = method;
            this.path = path;
            this.summary = summary;
        }

        public Builder with(Parameter<?>... queryParameters) {
            parameters.addAll(List.of(queryParameters));
            return this;
        }

        public Builder accepts(Class<?> type) {
            body = type;
            return this;
        }

        public Builder orRawBody() {
            acceptsRawBody = true;
            return this;
        }

        /** Sets the minimum role. The default is reader for GET and operator for other methods. */
        public Builder requires(RequiredRole role) {
            requiredRole = role;
            return this;
        }

        /** Leaves the role check to the admin interface, which also writes a rejection to the audit log. */
        public Builder audited() {
            isAudited = true;
            return this;
        }

        /**
         * Responds with the result of an admin request.
         *
         * @param request runs on an admin thread. It may read the path and, for GET, the query, but not the body.
         */
        public <T> Operation returns(Class<T> type, BiFunction<HttpCall, AdminAreas, T> request) {
            return returns(ResponseSchema.of(type), request);
        }

        public <T> Operation returnsPage(Class<T> type, BiFunction<HttpCall, AdminAreas, Page<T>> request) {
            return with(HttpCall.CURSOR, HttpCall.LIMIT).returns(ResponseSchema.page(type), request);
        }

        public <T> Operation returnsFirst(Class<T> type, BiFunction<HttpCall, AdminAreas, FirstItems<T>> request) {
            return returns(ResponseSchema.first(type), request);
        }

        public <T> Operation returnsList(Class<T> type, BiFunction<HttpCall, AdminAreas, List<T>> request) {
            return returns(ResponseSchema.list(type), request.andThen(items -> Map.of("items", items)));
        }

        public Operation returnsNothing(BiConsumer<HttpCall, AdminAreas> request) {
            return responds(
                    ResponseSchema.NOTHING, call -> call.respondNoContent(admin -> request.accept(call, admin)));
        }

        private Operation returns(ResponseSchema response, BiFunction<HttpCall, AdminAreas, ?> request) {
            return responds(response, call -> call.respond(admin -> request.apply(call, admin)));
        }

        public Operation responds(Class<?> type, Consumer<HttpCall> handler) {
            return responds(ResponseSchema.of(type), handler);
        }

        public Operation responds(ResponseSchema response, Consumer<HttpCall> handler) {
            return new Operation(
                    method,
                    path,
                    summary,
                    parameters,
                    body,
                    acceptsRawBody,
                    requiredRole,
                    isAudited,
                    false,
                    response,
                    handler);
        }
    }
}
