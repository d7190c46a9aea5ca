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
 * @param takesRawBody whether a non-JSON body is accepted as is
 * @param needed the minimum role
 * @param deed how the operation is audited; null if it is not
 * @param answer the response schema
 * @param handler runs on the connection's event loop
 */
public record Operation(
        HttpMethod method,
        String path,
        String group,
        String summary,
        List<Parameter<?>> parameters,
        @Nullable Class<?> body,
        boolean takesRawBody,
        Needed needed,
        @Nullable Deed deed,
        Shape answer,
        Consumer<Call> handler) {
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
    public Operation with(List<Parameter<?>> otherParameters, Consumer<Call> otherHandler) {
        return new Operation(
                method, path, group, summary, otherParameters, body, takesRawBody, needed, deed, answer, otherHandler);
    }

    public static Draft get(String path, String summary) {
        return new Draft(HttpMethod.GET, path, summary);
    }

    public static Draft post(String path, String summary) {
        return new Draft(HttpMethod.POST, path, summary);
    }

    public static Draft put(String path, String summary) {
        return new Draft(HttpMethod.PUT, path, summary);
    }

    public static Draft delete(String path, String summary) {
        return new Draft(HttpMethod.DELETE, path, summary);
    }

    /** Builds an operation; finish with {@link #answers}. Not thread-safe. */
    public static final class Draft {
        private final HttpMethod method;
        private final String path;
        private final String summary;
        private final List<Parameter<?>> parameters = new ArrayList<>();
        private @Nullable Class<?> body;
        private boolean takesRawBody;
        private @Nullable Deed deed;
        private Needed needed;

        private Draft(HttpMethod method, String path, String summary) {
            this.needed = method.equals(HttpMethod.GET) ? Needed.READER : Needed.OPERATOR;
            this.method = method;
            this.path = path;
            this.summary = summary;
        }

        /** Adds query parameters. */
        public Draft with(Parameter<?>... more) {
            parameters.addAll(List.of(more));
            return this;
        }

        /** Sets the type of the JSON request body. */
        public Draft takes(Class<?> type) {
            body = type;
            return this;
        }

        /** Also accepts a body of any other media type. */
        public Draft orRawBody() {
            takesRawBody = true;
            return this;
        }

        /** Sets the minimum role. The default is reader for GET and operator for other methods. */
        public Draft needs(Needed who) {
            needed = who;
            return this;
        }

        /** Records calls in the audit log; see {@link Deed} for the parameters. */
        public Draft noted(String action, String subject) {
            deed = new Deed(action, subject, true);
            return this;
        }

        /** Records calls in the audit log without the request's fields, which contain secrets. */
        public Draft notedWithoutDetails(String action, String subject) {
            deed = new Deed(action, subject, false);
            return this;
        }

        public Operation answers(Shape shape, Consumer<Call> handler) {
            String resource = path.startsWith(Call.BASE) ? path.substring(Call.BASE.length()) : path;
            String[] parts = resource.split("/", 3);
            String group = parts.length > 1 && !parts[1].isEmpty() ? parts[1] : "server";
            return new Operation(
                    method, path, group, summary, parameters, body, takesRawBody, needed, deed, shape, handler);
        }
    }
}
