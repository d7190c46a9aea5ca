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
                        .returnsList(
                                KeyValue.class,
                                (call, admin) -> admin.keyValues().list(call.path("namespace")).entrySet().stream()
                                        .map(entry -> new KeyValue(entry.getKey(), entry.getValue()))
                                        .toList()),
                Operation.put(KEY, "Sets the value of a key.")
                        .accepts(ValueBody.class)
                        .audited()
                        .responds(KeyValue.class, KeyValueResource::put),
                Operation.delete(KEY, "Deletes a key.")
                        .audited()
                        .responds(
                                ResponseSchema.NOTHING,
                                call -> call.execute(
                                        admin -> admin.keyValues().remove(call.path("namespace"), call.path("key")),
                                        existed -> respondRemoved(call, existed))));
    }

    private static void put(HttpCall call) {
        String value = call.body(ValueBody.class).value;
        if (value == null) {
            throw ProblemException.invalid("value", "missing", "a string");
        }
        call.respond(admin -> {
            admin.keyValues().put(call.path("namespace"), call.path("key"), value);
            return new KeyValue(call.path("key"), value);
        });
    }

    private static void respondRemoved(HttpCall call, boolean existed) {
        if (existed) {
            call.noContent();
        } else {
            String detail = "key: " + call.path("key") + " (expected: an existing key of the namespace)";
            call.problem(Problem.of(404, "unknown-name", "Not found", detail));
        }
    }
}
