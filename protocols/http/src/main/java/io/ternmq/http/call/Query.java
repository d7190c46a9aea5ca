package io.ternmq.http.call;

import io.vertx.core.MultiMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The query parameters of one request. A parameter is never silently ignored. Unknown, repeated and invalid parameters
 * are rejected before the handler runs. A parameter that the handler has not read is rejected before the handler acts.
 * Thread-safe.
 */
final class Query {
    private final MultiMap actual;
    private final List<Parameter<?>> declared;
    private final Set<String> read = ConcurrentHashMap.newKeySet();

    Query(MultiMap actual, List<Parameter<?>> declared) {
        this.actual = actual;
        this.declared = declared;
    }

    /** Rejects parameters that are unknown, repeated, invalid, or required and missing. */
    void validate() {
        for (Map.Entry<String, String> entry : actual) {
            var _ = declared(entry.getKey()).parse(entry.getValue());
            List<String> values = actual.getAll(entry.getKey());
            if (values.size() > 1) {
                throw ProblemException.invalid(entry.getKey(), "given " + values.size() + " times", "once");
            }
        }
        for (Parameter<?> parameter : declared) {
            if (parameter.isRequired()) {
                var _ = Problem.require(parameter.name(), actual.get(parameter.name()), parameter.expected());
            }
        }
    }

    private Parameter<?> declared(String name) {
        for (Parameter<?> parameter : declared) {
            if (parameter.name().equals(name)) {
                return parameter;
            }
        }
        String names = declared.stream().map(Parameter::name).collect(Collectors.joining(", "));
        throw ProblemException.invalid(name, "unknown", names.isEmpty() ? "no parameter" : "one of " + names);
    }

    /** Returns the raw value, or null, and marks the parameter as read. */
    @Nullable
    String read(String name) {
        String text = actual.get(name);
        if (text != null) {
            read.add(name);
        }
        return text;
    }

    boolean has(String name) {
        return actual.contains(name);
    }

    void requireAllRead() {
        if (read.size() == actual.size()) {
            return;
        }
        for (Map.Entry<String, String> entry : actual) {
            if (!read.contains(entry.getKey())) {
                throw ProblemException.invalid(
                        entry.getKey(),
                        entry.getValue(),
                        "none, as it has no effect in this request. "
                                + declared(entry.getKey()).doc());
            }
        }
    }
}
