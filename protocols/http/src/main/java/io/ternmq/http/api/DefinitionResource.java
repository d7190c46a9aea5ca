package io.ternmq.http.api;

import io.ternmq.admin.AlertRule;
import io.ternmq.admin.ChannelKind;
import io.ternmq.admin.DefinitionAdmin.GroupDefinition;
import io.ternmq.admin.DefinitionAdmin.Imported;
import io.ternmq.admin.DefinitionAdmin.TopicDefinition;
import io.ternmq.alert.Alerts;
import io.ternmq.alert.channel.Channel;
import io.ternmq.broker.admin.AdminService;
import io.ternmq.broker.admin.Definitions;
import io.ternmq.broker.admin.ShardAccess;
import io.ternmq.broker.schedule.ScheduleDefinition;
import io.ternmq.broker.schedule.ScheduleService;
import io.ternmq.http.api.AlertResource.RuleJson;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Problem;
import io.ternmq.http.call.ProblemException;
import io.ternmq.http.call.ResponseSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** REST resource that exports and imports topics, groups, schedules and alerts as one document. */
public final class DefinitionResource {
    private static final String DEFINITIONS = HttpCall.BASE + "/definitions";

    private final ScheduleService scheduleService;
    private final Alerts alerts;

    public DefinitionResource(ScheduleService scheduleService, Alerts alerts) {
        this.scheduleService = scheduleService;
        this.alerts = alerts;
    }

    /**
     * The definitions document; each list is sorted by name.
     *
     * @param version the format version, 1
     * @param alertChannels without their secrets
     */
    public record Document(
            @Nullable Integer version,
            @Nullable List<TopicDefinition> topics,
            @Nullable List<GroupDefinition> groups,
            @Nullable List<ScheduleBody> schedules,
            @Nullable List<ChannelBody> alertChannels,
            @Nullable List<RuleJson> alertRules) {}

    public List<Operation> operations() {
        return List.of(
                Operation.get(
                                DEFINITIONS,
                                "Exports all topics, groups, schedules and alerts with their settings, without secrets.")
                        .responds(ResponseSchema.of(Document.class), httpCall -> httpCall.respond(this::export)),
                Operation.post(
                                DEFINITIONS,
                                "Imports a definitions document: creates or updates its entries and leaves everything "
                                        + "else unchanged.")
                        .accepts(Document.class)
                        .audited("definitions import", "")
                        .responds(ResponseSchema.of(Imported.class), httpCall -> {
                            Document document = httpCall.body(Document.class);
                            httpCall.respond(adminService -> importDocument(adminService, document));
                        }));
    }

    private Document export(AdminService adminService) {
        Definitions.Document exported = adminService.definitions().export();
        return new Document(
                exported.version(),
                exported.topics(),
                exported.groups(),
                ShardAccess.await(scheduleService.list()).stream()
                        .map(view -> ScheduleBody.of(view.schedule()))
                        .toList(),
                alerts.channels().stream().map(ChannelBody::of).toList(),
                alerts.rules().stream().map(RuleJson::of).toList());
    }

    /** Validates the document before changing anything. */
    Imported importDocument(AdminService adminService, Document document) {
        List<ScheduleDefinition> newSchedules = orEmpty(document.schedules).stream()
                .map(schedule -> schedule.schedule(requireName(schedule.name())))
                .toList();
        List<AlertRule> rules = orEmpty(document.alertRules).stream()
                .map(rule -> rule.rule(requireName(rule.name())))
                .toList();
        List<String> skipped = new ArrayList<>();
        List<Channel> channels = new ArrayList<>();
        for (ChannelBody body : orEmpty(document.alertChannels)) {
            String name = requireName(body.name());
            if (alerts.find(name) == null && body.kind() != ChannelKind.EMAIL) {
                skipped.add("alert channel " + name + ": its address is a secret, so it must be set separately");
            } else {
                channels.add(body.channel(name, alerts.find(name)));
            }
        }
        Definitions.Imported imported = adminService
                .definitions()
                .importDocument(new Definitions.Document(document.version, document.topics, document.groups));
        for (int i = 0; i < newSchedules.size(); i++) {
            boolean mayResume = orEmpty(document.schedules).get(i).paused() != null;
            var unused = ShardAccess.await(scheduleService.put(newSchedules.get(i), mayResume));
        }
        channels.forEach(alerts::putChannel);
        int ruleCount = 0;
        for (AlertRule rule : rules) {
            if (rule.channels().stream().allMatch(channel -> alerts.find(channel) != null)) {
                AlertRule unused = alerts.putRule(rule);
                ruleCount++;
            } else {
                skipped.add("alert rule " + rule.name() + ": one of its channels does not exist");
            }
        }
        return new Imported(
                imported.topics(), imported.groups(), newSchedules.size(), channels.size(), ruleCount, skipped);
    }

    private static <T> List<T> orEmpty(@Nullable List<T> value) {
        return Objects.requireNonNullElse(value, List.of());
    }

    private static String requireName(@Nullable String value) {
        if (value == null) {
            throw new ProblemException(
                    Problem.invalidValue("name", "missing", "a name for each schedule, rule and channel"));
        }
        return value;
    }
}
