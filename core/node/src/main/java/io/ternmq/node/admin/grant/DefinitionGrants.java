package io.ternmq.node.admin.grant;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.DefinitionAdmin.Action;
import io.ternmq.admin.DefinitionAdmin.Claim;
import io.ternmq.admin.DefinitionAdmin.Document;
import io.ternmq.admin.DefinitionAdmin.GroupDefinition;
import io.ternmq.admin.DefinitionAdmin.Imported;
import io.ternmq.admin.DefinitionAdmin.Intent;
import io.ternmq.admin.DefinitionAdmin.Kind;
import io.ternmq.admin.DefinitionAdmin.Owned;
import io.ternmq.admin.DefinitionAdmin.TopicDefinition;
import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.ScheduleAdmin;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.admin.common.DeclaredTopics;
import io.ternmq.protocol.access.Principal;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A user sees the definitions that it may view, and each change needs the right that its own command needs. */
final class DefinitionGrants {

    private static final int READ = 4;
    private static final int WRITE = 2;

    static final Map<String, GrantRules.Rule> RULES = Map.of(
            "definitions.export", DefinitionGrants::export,
            "definitions.owners", DefinitionGrants::owners,
            "definitions.check", DefinitionGrants::check,
            "definitions.load", DefinitionGrants::load,
            "definitions.own", DefinitionGrants::own,
            "definitions.authorize", DefinitionGrants::authorize,
            "definitions.checkCapacity", DefinitionGrants::withAnyGrant,
            "definitions.announce", DefinitionGrants::withAnyGrant);

    private DefinitionGrants() {}

    private static @Nullable Object withAnyGrant(GrantedCall call) {
        call.user().requireList();
        return call.run();
    }

    private static Document export(GrantedCall call) {
        Principal user = call.user();
        user.requireList();
        Document all = call.result();
        return new Document(
                all.version(),
                all.topics().stream()
                        .filter(each -> user.mayViewTopic(each.name()))
                        .toList(),
                all.groups().stream()
                        .filter(each -> user.mayViewGroup(each.name()))
                        .toList(),
                all.schedules().stream()
                        .filter(each -> user.mayReadMessage(each.topic(), each.properties()::get))
                        .toList(),
                List.of(),
                List.of());
    }

    private static List<Owned> owners(GrantedCall call) {
        Principal user = call.user();
        user.requireList();
        Map<String, ScheduleAdmin.Status> schedules = schedules(call);
        return call.visibleItems(each -> switch (each.kind()) {
            case TOPIC -> user.mayViewTopic(each.name());
            case GROUP -> user.mayViewGroup(each.name());
            case SCHEDULE -> {
                ScheduleAdmin.Status status = schedules.get(each.name());
                yield status != null && ScheduleGrants.isVisible(call, status);
            }
            case ALERT_CHANNEL, ALERT_RULE -> user.mayRead();
            case USER, QUOTA -> false;
        });
    }

    private static Map<String, ScheduleAdmin.Status> schedules(GrantedCall call) {
        return call.asOwner().schedules().list().stream()
                .collect(Collectors.toMap(status -> status.schedule().name(), status -> status));
    }

    private static @Nullable Object check(GrantedCall call) {
        requireAll(call, intents(call, call.argument(0)));
        return call.run();
    }

    private static List<Intent> intents(GrantedCall call, Document document) {
        if (!document.alertChannels().isEmpty() || !document.alertRules().isEmpty()) {
            call.user().requireOperator();
        }
        return Stream.of(
                        document.topics().stream()
                                .map(each -> new Intent(action(call, each), Kind.TOPIC, each.name(), List.of())),
                        document.groups().stream()
                                .map(each -> new Intent(
                                        Action.UPDATE, Kind.GROUP, each.name(), DeclaredTopics.of(each.attributes()))),
                        document.schedules().stream()
                                .map(each ->
                                        new Intent(Action.UPDATE, Kind.SCHEDULE, each.name(), List.of(each.topic()))))
                .flatMap(each -> each)
                .toList();
    }

    /** Returns an update for a user who may manage the topic, which also holds if another one creates it meanwhile. */
    private static Action action(GrantedCall call, TopicDefinition topic) {
        return call.user().mayManageTopic(topic.name())
                        || AdminException.ifFound(() -> call.asOwner().topics().settings(topic.name()))
                                .isPresent()
                ? Action.UPDATE
                : Action.CREATE;
    }

    private static @Nullable Object authorize(GrantedCall call) {
        requireAll(call, call.argument(0));
        return null;
    }

    private static @Nullable Object own(GrantedCall call) {
        List<Claim> claims = call.argument(1);
        requireAll(
                call,
                claims.stream()
                        .map(claim -> new Intent(
                                claim.previous() == null ? Action.CREATE : Action.UPDATE,
                                claim.kind(),
                                claim.name(),
                                List.of()))
                        .toList());
        return call.run();
    }

    private static void requireAll(GrantedCall call, List<Intent> changes) {
        Principal user = call.user();
        user.requireList();
        Map<String, ScheduleAdmin.Status> schedules = schedules(call);
        for (Intent change : changes) {
            switch (change.kind()) {
                case TOPIC -> requireTopic(call, change, schedules.values());
                case GROUP -> requireGroup(user, change);
                case SCHEDULE -> {
                    change.topics().forEach(topic -> ScheduleGrants.requireChange(user, topic));
                    ScheduleAdmin.Status stored = schedules.get(change.name());
                    if (stored != null) {
                        ScheduleGrants.requireChange(
                                user,
                                ScheduleGrants.requireVisible(call, stored)
                                        .schedule()
                                        .topic());
                    }
                }
                case ALERT_CHANNEL, ALERT_RULE -> user.requireOperator();
                case USER, QUOTA -> user.requireAdmin();
            }
        }
    }

    private static void requireTopic(GrantedCall call, Intent change, Collection<ScheduleAdmin.Status> schedules) {
        switch (change.action()) {
            case CREATE -> call.user().requireCreateTopic(change.name());
            case UPDATE -> call.user().requireManageTopic(change.name());
            case DELETE -> {
                call.user().requireDeleteTopic(change.name());
                // A plan keeps other owners' schedules, but cannot know of those that the user may not see.
                if (schedules.stream().anyMatch(each -> each.schedule().topic().equals(change.name()))) {
                    call.user().requireBrowse(change.name());
                }
            }
        }
    }

    private static void requireGroup(Principal user, Intent change) {
        if (change.action() == Action.DELETE) {
            user.requireDeleteGroup(change.name());
        } else {
            user.requireManageGroup(change.name());
            change.topics().forEach(topic -> user.requireReceive(topic, change.name()));
        }
    }

    /** Stores the entries one by one as the user, so that its quota and its share of the memory apply. */
    private static Imported load(GrantedCall call) {
        Document document = call.argument(0);
        call.granted().definitions().check(document);
        document.groups().forEach(group -> put(call.asUser().groups(), group));
        document.topics().forEach(topic -> put(call.asUser().topics(), topic, action(call, topic)));
        Set<String> known = schedules(call).keySet();
        for (ScheduleAdmin.Schedule schedule : document.schedules()) {
            var _ = call.granted()
                    .schedules()
                    .put(known.contains(schedule.name()) ? schedule.keepingPause() : schedule);
        }
        return new Imported(
                document.topics().size(),
                document.groups().size(),
                document.schedules().size(),
                0,
                0,
                List.of());
    }

    private static void put(GroupAdmin groups, GroupDefinition group) {
        boolean setsPause = group.consumeEnabled() != null
                && AdminException.ifFound(() -> groups.settings(group.name())).isEmpty();
        var _ = groups.put(
                group.name(),
                new GroupAdmin.Change(
                        setsPause ? group.consumeEnabled() : null,
                        group.broadcastEnabled(),
                        group.ordered(),
                        group.retriesMax(),
                        group.retryDelays(),
                        group.attributes()));
    }

    private static void put(TopicAdmin topics, TopicDefinition topic, Action action) {
        Integer permission = topic.permission();
        Integer total = topic.totalPartitions();
        var change = new TopicAdmin.Change(
                topic.partitions(),
                null,
                null,
                permission == null ? null : (permission & READ) != 0,
                permission == null ? null : (permission & WRITE) != 0,
                topic.attributes());
        if (action == Action.CREATE) {
            var _ = total == null
                    ? topics.create(topic.name(), change)
                    : topics.createWithTotal(topic.name(), total, change);
        } else {
            var _ = total == null ? topics.put(topic.name(), change) : topics.putWithTotal(topic.name(), total, change);
        }
    }
}
