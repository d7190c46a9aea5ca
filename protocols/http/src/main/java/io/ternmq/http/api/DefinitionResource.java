package io.ternmq.http.api;

import io.ternmq.admin.DefinitionAdmin.Imported;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Parameter;
import java.util.List;

/** REST resource that exports, imports and applies a {@link DefinitionDocument}. */
public final class DefinitionResource {
    private static final String DEFINITIONS = HttpCall.BASE + "/definitions";

    private static final Parameter<Boolean> USERS =
            Parameter.flag("users", "Also exports users, grants and quotas. Needs the role admin.");
    private static final Parameter<Boolean> PREVIEW =
            Parameter.flag("preview", "Reports the changes without making them.");
    private static final Parameter<Boolean> PRUNE =
            Parameter.flag("prune", "Deletes or resets what the document's lists lack.");

    private DefinitionResource() {}

    public static List<Operation> operations() {
        return List.of(
                Operation.get(
                                DEFINITIONS,
                                "Exports all topics, groups, schedules and alerts with their settings, without secrets.")
                        .with(USERS)
                        .returns(
                                DefinitionDocument.class,
                                (call, admin) -> DefinitionDocument.export(admin, call.get(USERS, false))),
                Operation.post(
                                DEFINITIONS,
                                "Imports a definitions document: creates or updates its entries and leaves everything "
                                        + "else unchanged.")
                        .accepts(DefinitionDocument.class)
                        .audited()
                        .responds(Imported.class, call -> {
                            DefinitionDocument document = call.body(DefinitionDocument.class);
                            call.respond(admin -> document.load(admin.definitions()));
                        }),
                Operation.post(
                                DEFINITIONS + "/apply",
                                "Makes the server match a definitions document, and reports each change and what the "
                                        + "document lacks.")
                        .with(PREVIEW, PRUNE)
                        .accepts(DefinitionDocument.class)
                        .audited()
                        .responds(DefinitionPlan.DefinitionReport.class, DefinitionResource::apply));
    }

    private static void apply(HttpCall call) {
        DefinitionDocument document = call.body(DefinitionDocument.class);
        boolean isPreview = call.get(PREVIEW, false);
        boolean prunes = call.get(PRUNE, false);
        call.respond(admin -> {
            var plan = new DefinitionPlan(admin, document.withoutReferences(), prunes);
            return isPreview ? plan.preview() : plan.apply(change -> {});
        });
    }
}
