package io.ternmq.http.api;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.DefinitionAdmin.Imported;
import io.ternmq.admin.DefinitionAdmin.Kind;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.definition.ApplyOptions;
import io.ternmq.admin.definition.AttributeRules;
import io.ternmq.admin.definition.DefinitionDocument;
import io.ternmq.admin.definition.DefinitionPlan;
import io.ternmq.admin.definition.DefinitionReport;
import io.ternmq.admin.definition.DefinitionSource;
import io.ternmq.admin.definition.DefinitionValues;
import io.ternmq.admin.definition.References;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Parameter;
import io.ternmq.http.call.RequiredRole;
import io.ternmq.protocol.attribute.TopicAttributeRules;
import java.util.EnumSet;
import java.util.List;

/** REST resource that exports, imports and applies a {@link DefinitionDocument}. */
public final class DefinitionResource {
    private static final String DEFINITIONS = HttpCall.BASE + "/definitions";

    private static final Parameter<Boolean> USERS =
            Parameter.flag("users", "Also exports users, grants and quotas. Needs the role admin.");
    private static final Parameter<Boolean> PREVIEW =
            Parameter.flag("preview", "Reports the changes without making them.");
    private static final Parameter<Boolean> PRUNE = Parameter.flag(
            "prune", "Deletes the owner's entries that the document's lists lack, and resets what its entries lack.");
    private static final Parameter<Long> MESSAGES_MAX = Parameter.count(
            "messages-max", "How many messages the changes may delete, as a preview reports it; 0 by default.");
    private static final Parameter<String> OWNER = Parameter.filter("owner", "Only the entries of this owner.");

    private static final AttributeRules RULES = TopicAttributeRules.INSTANCE;

    private DefinitionResource() {}

    public static List<Operation> operations() {
        return List.of(
                Operation.get(
                                DEFINITIONS,
                                "Exports the topics, groups, schedules and alerts that the caller may see, without secrets.")
                        .with(USERS, OWNER)
                        .requires(RequiredRole.LOGIN)
                        .responds(
                                DefinitionDocument.class,
                                call -> call.respond(admin -> DefinitionValues.exported(DefinitionDocument.export(
                                        admin, RULES, call.get(USERS, false), call.get(OWNER))))),
                Operation.post(
                                DEFINITIONS,
                                "Imports a definitions document: creates or updates its entries and leaves everything "
                                        + "else unchanged.")
                        .accepts(DefinitionDocument.class)
                        .audited()
                        .requires(RequiredRole.LOGIN)
                        .responds(Imported.class, call -> {
                            DefinitionSource source = source(call);
                            call.respond(admin ->
                                    source.document(EnumSet.allOf(Kind.class)).load(admin.definitions(), RULES));
                        }),
                Operation.post(
                                DEFINITIONS + "/apply",
                                "Makes the server match a definitions document, and reports each change and what the "
                                        + "document lacks.")
                        .with(PREVIEW, PRUNE, MESSAGES_MAX)
                        .accepts(DefinitionDocument.class)
                        .audited()
                        .requires(RequiredRole.LOGIN)
                        .responds(DefinitionReport.class, DefinitionResource::apply));
    }

    private static DefinitionSource source(HttpCall call) {
        var source = new DefinitionSource();
        source.add("", call.bodyTree(), References.REJECTED);
        return source;
    }

    private static void apply(HttpCall call) {
        DefinitionSource source = source(call);
        boolean isPreview = call.get(PREVIEW, false);
        ApplyOptions options = ApplyOptions.of(call.get(PRUNE, false));
        long messagesMax = call.get(MESSAGES_MAX, 0L);
        call.respond(admin -> {
            if (!(admin instanceof ServerAdmin server)) {
                throw AdminException.invalidValue("broker", "given", "none, as definitions apply to all shards");
            }
            var plan = new DefinitionPlan(server, RULES, source, options);
            return isPreview ? plan.preview() : plan.apply(messagesMax, change -> {});
        });
    }
}
