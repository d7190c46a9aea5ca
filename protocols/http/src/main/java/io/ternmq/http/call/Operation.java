package io.ternmq.http.call;

import io.vertx.core.http.HttpMethod;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One operation of the REST API.
 *
 * @param path with placeholders in braces, such as {@code /api/v1/topics/{topic}}
 * @param group the OpenAPI tag
 * @param summary the OpenAPI summary
 * @param parameters the query parameters
 * @param body the type of the request body; null for none, {@link Object} for any
 * @param acceptsRawBody whether a non-JSON body is accepted as is
 * @param requiredRole the minimum role
 * @param audit how the operation is audited; null if it is not
 * @param response the response schema
 * @param handler runs on the connection's event loop
 */
public record Operation(
        HttpMethod method,
        String path,
        String group,
        String summary,
        List<Parameter<?>> parameters,
        @Nullable Class<?> body,
        boolean acceptsRawBody,
        RequiredRole requiredRole,
        @Nullable Deed audit,
        ResponseSchema response,
        Consumer<HttpCall> handler) {
    /**
     * How an operation is recorded in the audit log.
     *
     * @param action such as {@code group reset}
     * @param subject the path parameter or body property that names the affected object; empty for the whole server
     * @param isDetailed whether the request's fields are recorded too; false if they contain secrets
     */
    public record Deed(String action, String subject, boolean isDetailed) {}

    public Operation {
        parameters = List.copyOf(parameters);
    }

    /** Returns a copy with different parameters and a different handler. */
    public Operation with(List<Parameter<?>> otherParameters, Consumer<HttpCall> otherHandler) {
        return new Operation(
                method,
                path,
                group,
                summary,
                otherParameters,
                body,
                acceptsRawBody,
                requiredRole,
                audit,
                response,
                otherHandler);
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

    /** Builds an operation; finish with {@link #responds}. Not thread-safe. */
    public static final class Builder {
        private final HttpMethod method;
        private final String path;
        private final String summary;
        private final List<Parameter<?>> parameters = new ArrayList<>();
        private @Nullable Class<?> body;
        private boolean acceptsRawBody;
        private @Nullable Deed audit;
        private RequiredRole requiredRole;

        private Builder(HttpMethod method, String path, String summary) {
            this.requiredRole = method.equals(HttpMethod.GET) ? RequiredRole.READER : RequiredRole.OPERATOR;
            this.method = method;
            this.path = path;
            this.summary = summary;
        }

        /** Adds query parameters. */
        public Builder with(Parameter<?>... queryParameters) {
            parameters.addAll(List.of(queryParameters));
            return this;
        }

        /** Sets the type of the JSON request body. */
        public Builder accepts(Class<?> type) {
            body = type;
            return this;
        }

        /** Also accepts a body of any other media type. */
        public Builder orRawBody() {
            acceptsRawBody = true;
            return this;
        }

        /** Sets the minimum role. The default is reader for GET and operator for other methods. */
        public Builder requires(RequiredRole role) {
            requiredRole = role;
            return this;
        }

        /** Records calls in the audit log; see {@link Deed} for the parameters. */
        public Builder audited(String action, String subject) {
            audit = new Deed(action, subject, true);
            return this;
        }

        /** Records calls in the audit log without the request's fields, which contain secrets. */
        public Builder auditedWithoutDetails(String action, String subject) {
            audit = new Deed(action, subject, false);
            return this;
        }

        public Operation responds(ResponseSchema response, Consumer<HttpCall> handler) {
            String resource = path.startsWith(HttpCall.BASE) ? path.substring(HttpCall.BASE.length()) : path;
            String[] parts = resource.split("/", 3);
            String group = parts.length > 1 && !parts[1].isEmpty() ? parts[1] : "server";
            return new Operation(
                    method,
                    path,
                    group,
                    summary,
                    parameters,
                    body,
                    acceptsRawBody,
                    requiredRole,
                    audit,
                    response,
                    handler);
        }
    }
}
