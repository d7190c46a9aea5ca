package io.ternmq.admin.definition;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.AlertAdmin.ChannelChange;
import io.ternmq.admin.CallerView;
import io.ternmq.admin.Capability;
import io.ternmq.admin.DefinitionAdmin;
import io.ternmq.admin.DefinitionAdmin.Intent;
import io.ternmq.admin.DefinitionAdmin.Kind;
import io.ternmq.admin.Quota;
import io.ternmq.admin.QuotaView;
import io.ternmq.admin.Role;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.definition.DefinitionDocument.QuotaEntry;
import io.ternmq.admin.definition.DefinitionDocument.UserEntry;
import io.ternmq.admin.definition.DefinitionReport.Change;
import io.ternmq.admin.definition.DefinitionReport.FieldChange;
import io.ternmq.admin.problem.LimitKind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The changes that make a queue match a document. Creating a plan makes every check, so that a run which would fail halfway
 * does not begin. It only calls the admin interface, so each change has its own check of rights and its own audit entry.
 * Blocks; not thread-safe.
 */
public final class DefinitionPlan {

    /** For entries that the server stores one by one: a team's topics and groups, and users with passwords. */
    private static final int SLOW_BATCH_MAX = 25;

    private static final int ERROR_CHANGES_MAX = 3;

    private final ServerAdmin admin;
    private final AttributeRules rules;
    private final DefinitionDocument document;
    private final SectionPlan.Run run;

    /** Null if the queue has no logins, or is too old to tell. */
    private final @Nullable CallerView caller;

    /** In the order in which they are stored; a later one depends on the earlier ones. */
    private final List<SectionPlan<?>> ofQueue = new ArrayList<>();

    private final List<SectionPlan<?>> ofUsers = new ArrayList<>();

    /** Whether the first users end the caller's access. */
    private boolean turnsLoginsOn;

    /** Why a reader, who may preview any plan, could not apply it. */
    private @Nullable AdminException denial;

    /**
     * Reads the queue's definitions, and checks the document. Changes nothing.
     *
     * @throws AdminException if the run would be rejected
     */
    public DefinitionPlan(ServerAdmin admin, AttributeRules rules, DefinitionSource source, ApplyOptions options) {
        List<String> notes = new ArrayList<>();
        this.admin = admin;
        this.rules = rules;
        this.document = EngineSubset.of(source, admin.capabilities(), rules, notes);
        this.caller =
                AdminException.ifSupported(() -> admin.accounts().caller()).orElse(null);
        this.run = new SectionPlan.Run(admin, document, readOwners(), options, new ArrayList<>(), notes);
        if (document.owner() == null && !options.pruned().isEmpty()) {
            notes.add("the document names no owner, so pruning deletes no entry");
        }
        planQueue(admin.definitions().export());
        if (isConcerned(Kind.USER, document.users()) || isConcerned(Kind.QUOTA, document.quotas())) {
            planUsers();
        }
        authorize();
    }

    private EntryOwners readOwners() {
        return AdminException.ifSupported(() -> EntryOwners.read(admin)).orElseGet(() -> {
            if (document.owner() != null) {
                throw AdminException.unsupported("owner: " + document.owner()
                        + " (expected: none, until every node has version 0.7, and 'tern upgrade finalize' has run)");
            }
            return EntryOwners.NONE;
        });
    }

    private boolean isConcerned(Kind kind, @Nullable List<?> entries) {
        return !DefinitionDocument.orEmpty(entries).isEmpty() || run.owners().hasAny(kind, document.owner());
    }

    private boolean hasRole(Role role) {
        return caller == null || caller.role().includes(role);
    }

    private void planQueue(DefinitionAdmin.Document current) {
        int batchMax = hasRole(Role.OPERATOR) ? Integer.MAX_VALUE : SLOW_BATCH_MAX;
        var groupSection = new GroupSection(admin, current.groups());
        var topicSection =
                new TopicSection(admin, rules, current.topics(), !run.options().keepsMessages());
        var scheduleSection = new ScheduleSection(admin, current.schedules());
        // Groups come first, so that none consumes a new topic with the default settings.
        var groups = add(ofQueue, new SectionPlan<>(groupSection, run, document.groups(), GroupEntry::name, batchMax));
        var topics = add(ofQueue, new SectionPlan<>(topicSection, run, document.topics(), TopicEntry::name, batchMax));
        var schedules = add(
                ofQueue, new SectionPlan<>(scheduleSection, run, document.schedules(), ScheduleBody::name, batchMax));
        topicSection
                .keptLarger()
                .forEach(
                        name -> run.notes()
                                .add(
                                        "topic " + name
                                                + ": keeps its partitions, because it has more than are declared; lower them with 'tern topic set'"));
        planAlerts(current);
        checkSchedules(schedules, topics);
        checkCapacity(
                topics.createdCount(),
                topics.stored().stream()
                        .mapToLong(topicSection::addedPartitions)
                        .sum(),
                groups.createdCount());
        DefinitionDocument.orEmpty(document.groups()).stream()
                .filter(groupSection::differsInPause)
                .forEach(each -> notePause("group", each.name()));
        DefinitionDocument.orEmpty(document.schedules()).stream()
                .filter(scheduleSection::differsInPause)
                .forEach(each -> notePause("schedule", each.name()));
    }

    private static <T> SectionPlan<T> add(List<SectionPlan<?>> plans, SectionPlan<T> plan) {
        plans.add(plan);
        return plan;
    }

    private void notePause(String kind, @Nullable String name) {
        run.notes().add(kind + " " + name + ": a pause is no definition, so the file's is not applied");
    }

    private void planAlerts(DefinitionAdmin.Document current) {
        var channelSection = new ChannelSection(admin, current.alertChannels());
        var channels = add(
                ofQueue,
                new SectionPlan<>(channelSection, run, document.alertChannels(), ChannelChange::name, SLOW_BATCH_MAX));
        var ruleSection = new RuleSection(
                admin, current.alertRules(), channels.remaining().keySet(), document.owner());
        var alertRules = add(
                ofQueue, new SectionPlan<>(ruleSection, run, document.alertRules(), RuleJson::name, SLOW_BATCH_MAX));
        channels.requireWithin(LimitKind.ALERT_DEFINITIONS);
        alertRules.requireWithin(LimitKind.ALERT_DEFINITIONS);
        alertRules
                .remaining()
                .forEach((name, rule) -> DefinitionDocument.orEmpty(rule.channels())
                        .forEach(channel -> requireKept("alert rule " + name, "channel", channel, channels)));
    }

    /** Deleting a topic also deletes its schedules, even those of another owner. */
    private void checkSchedules(SectionPlan<ScheduleBody> schedules, SectionPlan<TopicEntry> topics) {
        schedules.requireWithin(LimitKind.SCHEDULES);
        schedules.remaining().forEach((name, each) -> requireKept("schedule " + name, "topic", each.topic(), topics));
        List<ScheduleBody> listed = DefinitionDocument.orEmpty(document.schedules());
        if (!hasRole(Role.OPERATOR) && schedules.createdCount() > 0 && listed.size() > LimitKind.USER_SCHEDULES.max()) {
            throw AdminException.invalid("schedules: " + listed.size() + " (expected: at most "
                    + LimitKind.USER_SCHEDULES.max() + "; an operator can add more)");
        }
        Set<String> topicNames = topics.remaining().keySet();
        for (ScheduleBody schedule : listed) {
            String topic = schedule.topic();
            if (topic != null && !topicNames.contains(Kind.TOPIC.shown(topic))) {
                run.notes().add("schedule " + schedule.name() + ": its topic " + topic + " is not defined");
            }
        }
    }

    private static void requireKept(String dependent, String field, @Nullable String name, SectionPlan<?> plan) {
        if (plan.deleted().contains(name)) {
            throw AdminException.invalid(
                    dependent + ": " + field + ": " + name + " (expected: one that is not pruned)");
        }
    }

    private void checkCapacity(int topics, long partitions, int groups) {
        if (partitions > 0 || groups > 0) {
            runIfSupported(() ->
                    admin.definitions().checkCapacity(topics, Math.clamp(partitions, 0, Integer.MAX_VALUE), groups));
        }
        if (partitions == 0
                || caller == null
                || hasRole(Role.OPERATOR)
                || !admin.capabilities().contains(Capability.QUOTAS)) {
            return;
        }
        QuotaView quota = admin.accounts().quota(caller.users().getFirst());
        long limit = Objects.requireNonNullElse(quota.limits().partitions(), 0L);
        long count = Objects.requireNonNullElse(quota.used().partitions(), 0L) + partitions;
        if (limit > 0 && count > limit) {
            throw new AdminException(
                    AdminException.Kind.INVALID,
                    AdminException.OVER_QUOTA,
                    "partitions of " + quota.user() + ": " + count + " (expected: at most " + limit + ", its quota)");
        }
    }

    private void planUsers() {
        var section = new UserSection(admin);
        turnsLoginsOn = section.isEmpty() && caller != null && caller.isAnonymous();
        List<UserEntry> listed = document.users();
        // Administrators come first, because there must always be one.
        List<UserEntry> sorted = listed == null
                ? null
                : listed.stream()
                        .sorted(Comparator.comparing(user -> user.role() != Role.ADMIN))
                        .toList();
        var users = add(
                ofUsers,
                new SectionPlan<>(
                        section, run, sorted, UserEntry::name, turnsLoginsOn ? Integer.MAX_VALUE : SLOW_BATCH_MAX));
        var quotas = add(
                ofUsers,
                new SectionPlan<>(new QuotaSection(admin), run, document.quotas(), QuotaEntry::user, SLOW_BATCH_MAX));
        Map<String, UserEntry> remaining = users.remaining();
        if (caller != null) {
            section.requireAccess(caller, remaining);
        }
        section.requireAdministrator(remaining);
        if (turnsLoginsOn
                && (!quotas.stored().isEmpty() || Batches.of(users.stored()).size() > 1)) {
            throw AdminException.invalid("users: none yet, and the first one ends this run's access (expected: an"
                    + " administrator's login for quotas or hundreds of users; create one with 'tern user create')");
        }
        DefinitionDocument.orEmpty(document.quotas()).forEach(quota -> requireUser(quota, remaining));
        quotas.remaining().keySet().stream() // the deletion of a user takes its quota with it
                .filter(user -> !Quota.DEFAULT_USER.equals(user) && isOfAnother(Kind.QUOTA, user))
                .forEach(user -> requireKept("quota of " + run.owners().of(Kind.QUOTA, user), "user", user, users));
        quotas.stored().forEach(quota -> requireConnectable(quota, remaining.get(quota.user())));
        section.rotatedOut()
                .forEach(user -> run.notes()
                        .add("user " + user
                                + ": the secret is the one that a rotation has replaced, so it is not applied"));
        if (turnsLoginsOn && users.createdCount() > 0) {
            run.notes().add("the first user turns logins on, so the next run needs an administrator's credentials");
        }
    }

    private boolean isOfAnother(Kind kind, String name) {
        String owner = run.owners().of(kind, name);
        return owner != null && !owner.equals(document.owner());
    }

    private static void requireUser(QuotaEntry quota, Map<String, UserEntry> users) {
        if (!Quota.DEFAULT_USER.equals(quota.user()) && !users.containsKey(quota.user())) {
            throw AdminException.invalid("quota: user: " + quota.user() + " (expected: one of the users, or *)");
        }
    }

    private static void requireConnectable(QuotaEntry quota, @Nullable UserEntry user) {
        if (user != null && user.role() == Role.ADMIN && Objects.requireNonNullElse(quota.connections(), 0L) > 0) {
            throw AdminException.invalid("quota " + quota.user() + ": connections: " + quota.connections()
                    + " (expected: no limit, since an administrator must always be able to connect)");
        }
    }

    private void authorize() {
        List<Intent> intents = plans().flatMap(SectionPlan::intents).toList();
        try {
            Batches.of(hasRole(Role.ADMIN) ? List.<Intent>of() : intents)
                    .forEach(batch -> runIfSupported(() -> admin.definitions().authorize(batch)));
        } catch (AdminException rejection) {
            if (rejection.kind() != AdminException.Kind.FORBIDDEN || !hasRole(Role.READER)) {
                throw rejection;
            }
            denial = rejection;
            run.notes().add("this login can only preview: " + rejection.detail());
        }
    }

    private static void runIfSupported(Runnable check) {
        var _ = AdminException.ifSupported(() -> {
            check.run();
            return true;
        });
    }

    private Stream<SectionPlan<?>> plans() {
        return Stream.concat(ofQueue.stream(), ofUsers.stream());
    }

    public DefinitionReport preview() {
        return report(false);
    }

    /**
     * Makes the changes. If one fails, those before it stay, and another run continues from there.
     *
     * @param messagesMax how many messages may be deleted; {@link Long#MAX_VALUE} for any number
     * @param onChange called for each change once it is stored
     * @throws AdminException before the first change, if the plan deletes more messages
     */
    public DefinitionReport apply(long messagesMax, Consumer<Change> onChange) {
        if (denial != null) {
            throw denial;
        }
        long spare = spare(messagesMax);
        plans().forEach(plan -> plan.adopt(onChange));
        ofQueue.forEach(plan -> plan.put(false, onChange));
        if (ofQueue.stream().anyMatch(plan -> !plan.stored().isEmpty())) {
            requireApplied();
        }
        for (SectionPlan<?> plan : ofQueue.reversed()) {
            spare = plan.delete(spare, onChange);
        }
        // Last, because a first user ends this caller's access.
        ofUsers.forEach(plan -> plan.put(turnsLoginsOn, onChange));
        ofUsers.reversed().forEach(plan -> plan.delete(Long.MAX_VALUE, onChange));
        return report(true);
    }

    private long spare(long messagesMax) {
        DefinitionReport report = preview();
        if (report.messages() > messagesMax) {
            List<Change> deleting = report.changes().stream()
                    .filter(each -> each.deletes() != null)
                    .toList();
            throw AdminException.invalid("the changes delete " + report.messages() + " messages (expected: at most "
                    + messagesMax + "; confirm more with --messages-max or --yes, or messages-max in REST): "
                    + deleting.stream()
                            .limit(ERROR_CHANGES_MAX)
                            .map(Change::describe)
                            .collect(Collectors.joining("; "))
                    + (deleting.size() > ERROR_CHANGES_MAX
                            ? "; and " + (deleting.size() - ERROR_CHANGES_MAX) + " more"
                            : ""));
        }
        return messagesMax == Long.MAX_VALUE ? messagesMax : messagesMax - report.messages();
    }

    /** An engine that stored something else than the document says must not make the run look successful. */
    private void requireApplied() {
        DefinitionAdmin.Document stored = admin.definitions().export();
        requireApplied(new GroupSection(admin, stored.groups()), document.groups(), GroupEntry::name);
        requireApplied(
                new TopicSection(admin, rules, stored.topics(), !run.options().keepsMessages()),
                document.topics(),
                TopicEntry::name);
        requireApplied(new ScheduleSection(admin, stored.schedules()), document.schedules(), ScheduleBody::name);
    }

    private <T> void requireApplied(
            DefinitionSection<T> section, @Nullable List<T> entries, Function<T, @Nullable String> nameOf) {
        Kind kind = section.kind();
        Set<String> changed = plans().flatMap(SectionPlan::putChanges)
                .filter(change -> change.kind().equals(kind.label()))
                .map(Change::name)
                .collect(Collectors.toSet());
        for (T entry : DefinitionDocument.orEmpty(entries)) {
            String name = kind.shown(DefinitionDocument.requireName(nameOf.apply(entry)));
            List<FieldChange> left = changed.contains(name)
                    ? section.complete(name, entry, !run.options().reset().contains(kind))
                            .changesFrom(section.current().get(name))
                    : List.of();
            if (!left.isEmpty()) {
                throw AdminException.invalid(kind.label() + " " + name + ": "
                        + left.stream()
                                .map(each -> each.field() + ": " + each.to() + " was stored as " + each.from())
                                .collect(Collectors.joining(", "))
                        + " (expected: a value that the server keeps as it is)");
            }
        }
    }

    private DefinitionReport report(boolean isDone) {
        List<Change> changes = Stream.of(
                        plans().flatMap(SectionPlan::adoptionChanges),
                        ofQueue.stream().flatMap(SectionPlan::putChanges),
                        ofQueue.reversed().stream().flatMap(SectionPlan::deletionChanges),
                        ofUsers.stream().flatMap(SectionPlan::putChanges),
                        ofUsers.reversed().stream().flatMap(SectionPlan::deletionChanges))
                .flatMap(each -> each)
                .toList();
        return new DefinitionReport(
                changes,
                List.copyOf(run.unlisted()),
                List.copyOf(run.notes()),
                isDone,
                plans().mapToLong(SectionPlan::messages).sum());
    }
}
