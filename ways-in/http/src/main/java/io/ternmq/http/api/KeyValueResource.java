package io.ternmq.http.api;

import io.ternmq.broker.catalog.SettingKey;
import io.ternmq.http.call.Call;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Problem;
import io.ternmq.http.call.ProblemException;
import io.ternmq.http.call.Shape;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** REST resource for the namespaced strings that tools store on the server: RocketMQ's KV config. */
public final class KeyValueResource {
    private static final String NAMESPACE = Call.BASE + "/key-values/{namespace}";
    private static final String KEY = NAMESPACE + "/{key}";

    private KeyValueResource() {}

    public record KeyValue(String key, String value) {}

    public record ValueBody(@Nullable String value) {}

    public static List<Operation> operations() {
        return List.of(
                Operation.get(NAMESPACE, "Lists the entries of a namespace, sorted by key.")
                        .answers(
                                Shape.list(KeyValue.class),
                                call -> call.answerList(
                                        desk -> desk.keyValues().in(call.path("namespace")).entrySet().stream()
                                                .map(entry -> new KeyValue(entry.getKey(), entry.getValue()))
                                                .toList())),
                Operation.put(KEY, "Sets the value of a key.")
                        .takes(ValueBody.class)
                        .noted("key-value set", "key")
                        .answers(Shape.of(KeyValue.class), KeyValueResource::put),
                Operation.delete(KEY, "Deletes a key.")
                        .noted("key-value delete", "key")
                        .answers(
                                Shape.NOTHING,
                                call -> call.ask(
                                        desk -> desk.keyValues().remove(key(call)),
                                        wasThere -> answerRemoved(call, wasThere))));
    }

    private static void put(Call call) {
        String value = call.body(ValueBody.class).value;
        if (value == null) {
            throw new ProblemException(Problem.wrongValue("value", "missing", "a string"));
        }
        SettingKey key = key(call);
        call.answer(desk -> new KeyValue(key.key(), desk.keyValues().put(key, value)));
    }

    private static void answerRemoved(Call call, boolean wasThere) {
        if (wasThere) {
            call.done();
        } else {
            call.problem(Problem.of(
                    404,
                    "unknown-name",
                    "Not found",
                    "key: " + call.path("key") + " (expected: an existing key of the namespace)"));
        }
    }

    private static SettingKey key(Call call) {
        return new SettingKey(call.path("namespace"), call.path("key"));
    }
}
