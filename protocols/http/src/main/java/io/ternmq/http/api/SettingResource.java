package io.ternmq.http.api;

import io.ternmq.admin.SettingAdmin.SettingView;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.ProblemException;
import io.ternmq.http.call.ResponseSchema;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** REST resource for the server's settings. */
public final class SettingResource {
    private static final String SETTINGS = HttpCall.BASE + "/settings";
    private static final String SETTING = SETTINGS + "/{setting}";

    private SettingResource() {}

    public record SettingBody(@Nullable String value) {}

    /** @param settings supplies this node's settings, without blocking */
    public static List<Operation> operations(Supplier<List<SettingView>> settings) {
        return List.of(
                Operation.get(SETTINGS, "Lists this node's settings with the source of each value.")
                        .responds(
                                ResponseSchema.list(SettingView.class),
                                call -> call.json(Map.of("items", settings.get()))),
                Operation.put(SETTING, "Changes a setting on all nodes, without a restart.")
                        .accepts(SettingBody.class)
                        .audited()
                        .responds(SettingView.class, SettingResource::set),
                Operation.delete(SETTING, "Resets a setting to the configured value.")
                        .audited()
                        .returns(
                                SettingView.class,
                                (call, admin) -> admin.settings().reset(call.path("setting"))));
    }

    private static void set(HttpCall call) {
        String value = call.body(SettingBody.class).value;
        if (value == null) {
            throw ProblemException.invalid("value", "missing", "a string");
        }
        call.respond(admin -> admin.settings().set(call.path("setting"), value));
    }
}
