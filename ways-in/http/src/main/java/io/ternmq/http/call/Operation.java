package io.ternmq.http.call;

import io.vertx.core.http.HttpMethod;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One thing that callers can do.
 *
 * @param method HTTP's
 * @param path with its parameters in braces, such as {@code /api/v1/topics/{topic}}
 * @param group under which it is listed
 * @param summary what it does, one sentence
 * @param parameters of the query
 * @param body what the request brings; null for nothing, {@link Object} for anything
 * @param takesRawBody whether a body of another media type than JSON is taken as it is
 * @param needed what somebody must be to begin with it
 * @param deed what it is called in the audit trail; null for what is not noted
 * @param answer what is answered
 * @param handler does it, in the event loop of the connection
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
     * How it is noted who did it.
     *
     * @param action what is done, such as {@code group reset}
     * @param subject the part of the path that names what it is done to; empty for the whole server
     * @param isDetailed whether it is noted what was asked for, too; not where that has secrets
     */
    public record Deed(String action, String subject, boolean isDetailed) {}

    /** Keeps a copy of the parameters. */
    public Operation {
        parameters = List.copyOf(parameters);
    }

    /** @return the same with other parameters, done by somebody else */
    public Operation with(List<Parameter<?>> otherParameters, Consumer<Call> otherHandler) {
        return new Operation(
                method, path, group, summary, otherParameters, body, takesRawBody, needed, deed, answer, otherHandler);
    }

    /** @return to be completed by {@link Draft#answers} */
    public static Draft get(String path, String summary) {
        return new Draft(HttpMethod.GET, path, summary);
    }

    /** @return to be completed by {@link Draft#answers} */
    public static Draft post(String path, String summary) {
        return new Draft(HttpMethod.POST, path, summary);
    }

    /** @return to be completed by {@link Draft#answers} */
    public static Draft put(String path, String summary) {
        return new Draft(HttpMethod.PUT, path, summary);
    }

    /** @return to be completed by {@link Draft#answers} */
    public static Draft delete(String path, String summary) {
        return new Draft(HttpMethod.DELETE, path, summary);
    }

    /** An operation that is being described. One thread. */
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

        /** It understands these in its query. @return this */
        public Draft with(Parameter<?>... more) {
            parameters.addAll(List.of(more));
            return this;
        }

        /** It takes that as JSON. @return this */
        public Draft takes(Class<?> type) {
            body = type;
            return this;
        }

        /** It also takes a body of any other media type. @return this */
        public Draft orRawBody() {
            takesRawBody = true;
            return this;
        }

        /** It asks for that; else for a reader who looks, and an operator who changes. @return this */
        public Draft needs(Needed who) {
            needed = who;
            return this;
        }

        /** Who does it is noted in the audit trail; parameters as in {@link Deed}. @return this */
        public Draft noted(String action, String subject) {
            deed = new Deed(action, subject, true);
            return this;
        }

        /** The same for what brings secrets. @return this */
        public Draft notedWithoutDetails(String action, String subject) {
            deed = new Deed(action, subject, false);
            return this;
        }

        /** @return the operation */
        public Operation answers(Shape shape, Consumer<Call> handler) {
            String resource = path.startsWith(Call.BASE) ? path.substring(Call.BASE.length()) : path;
            String[] parts = resource.split("/", 3);
            String group = parts.length > 1 && !parts[1].isEmpty() ? parts[1] : "server";
            return new Operation(
                    method, path, group, summary, parameters, body, takesRawBody, needed, deed, shape, handler);
        }
    }
}
