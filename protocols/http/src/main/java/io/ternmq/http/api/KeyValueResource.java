package io.ternmq.http.api;

import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Problem;
import io.ternmq.http.call.ProblemException;
import io.ternmq.http.call.ResponseSchema;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** REST resource for the namespaced strings that tools store on the server: RocketMQ's KV config. */
public final class KeyValueResource {
    private static final String NAMESPACE = HttpCall.BASE + "/key-values/{namespace}";
    private static final String KEY = NAMESPACE + "/{key}";

    private KeyValueResource() {}

    public record KeyValue(String key, String value) {}

    public record ValueBody(@Nullable String value) {}

    public static List<Operation> operations() {
        return List.of(
                Operation.get(NAMESPACE, "Lists the entries of a namespace, sorted by key.")
                        .responds(
                                ResponseSchema.list(KeyValue.class),
                                httpCall -> httpCall.respondList(
                                        admin -> admin.keyValues().list(httpCall.path("namespace")).entrySet().stream()
                                                .map(entry -> new KeyValue(entry.getKey(), entry.getValue()))
                                                .toList())),
                Operation.put(KEY, "Sets the value of a key.")
                        .accepts(ValueBody.class)
                        .audited()
                        .responds(ResponseSchema.of(KeyValue.class), KeyValueResource::put),
                Operation.delete(KEY, "Deletes a key.")
                        .audited()
                        .responds(
                                ResponseSchema.NOTHING,
                                httpCall -> httpCall.execute(
                                        admin -> admin.keyValues()
                                                .remove(httpCall.path("namespace"), httpCall.path("key")),
                                        existed -> respondRemoved(httpCall, existed))));
    }

    private static void put(HttpCall httpCall) {
        String value = httpCall.body(ValueBody.class).value;
        if (value == null) {
            throw new ProblemException(Problem.invalidValue("value", "missing", "a string"));
        }
        httpCall.respond(admin -> {
            admin.keyValues().put(httpCall.path("namespace"), httpCall.path("key"), value);
            return new KeyValue(httpCall.path("key"), value);
        });
    }

    private static void respondRemoved(HttpCall httpCall, boolean existed) {
        if (existed) {
            httpCall.noContent();
        } else {
            httpCall.problem(Problem.of(
                    404,
                    "unknown-name",
                    "Not found",
                    "key: " + httpCall.path("key") + " (expected: an existing key of the namespace)"));
        }
    }
}
