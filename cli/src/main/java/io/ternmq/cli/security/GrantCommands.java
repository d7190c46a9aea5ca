package io.ternmq.cli.security;

import io.ternmq.admin.AccountView;
import io.ternmq.admin.Grant;
import io.ternmq.admin.Right;
import io.ternmq.admin.Role;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.ServerOptions;
import io.ternmq.cli.terminal.CommonOptions;
import io.ternmq.cli.terminal.HelpOption;
import io.ternmq.cli.terminal.UsageException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "grant",
        synopsisSubcommandLabel = "COMMAND",
        description = "Grants and revokes users' permissions on topics and groups. 'tern user list' shows them.")
final class GrantCommands extends HelpOption {
    private static final String FIELDS = "user, role, enabled, hasPassword, hasSecret, hasScram, grants.";
    private static final String NAMES = "comma-separated names; 'orders*' matches a prefix";

    private final CommandContext context;

    GrantCommands(CommandContext context) {
        this.context = context;
    }

    @Command(
            name = "add",
            description = {
                "Grants permissions to a user. Replaces earlier permissions on exactly the same name, unless --keep is given.",
                "To consume, a user needs the topic (--receive) and the group (--group).",
                "With --json it prints an object: removed, " + FIELDS
            },
            footer = {
                "  tern grant add shop --send orders",
                "  tern grant add billing --receive 'orders*' --group billing",
                "  tern grant add deploy --manage 'orders*' --manage-group 'billing*'",
                "  tern grant add sensor7 --publish 'devices/$${user}/#' --subscribe 'commands/$${clientid}'"
            })
    int add(
            @Mixin ServerOptions server,
            @Mixin CommonOptions common,
            @Parameters(paramLabel = "USER", description = "user name") String name,
            @Option(
                            names = "--send",
                            paramLabel = "TOPICS",
                            split = ",",
                            description = "allow sending to these topics; " + NAMES)
                    @Nullable
                    List<String> send,
            @Option(names = "--receive", paramLabel = "TOPICS", split = ",", description = "allow reading these topics")
                    @Nullable
                    List<String> receive,
            @Option(
                            names = "--group",
                            paramLabel = "GROUPS",
                            split = ",",
                            description = "allow consuming as a member of these groups")
                    @Nullable
                    List<String> groups,
            @Option(
                            names = "--manage",
                            paramLabel = "TOPICS",
                            split = ",",
                            description = "allow creating, changing and deleting these topics")
                    @Nullable
                    List<String> manage,
            @Option(
                            names = "--manage-group",
                            paramLabel = "GROUPS",
                            split = ",",
                            description = "allow creating, changing, resetting and deleting these groups")
                    @Nullable
                    List<String> manageGroups,
            @Option(
                            names = "--publish",
                            paramLabel = "FILTER",
                            description =
                                    "allow MQTT clients to publish to this topic filter, in which a level may be $${user} or $${clientid}; repeatable")
                    @Nullable
                    List<String> publish,
            @Option(
                            names = "--subscribe",
                            paramLabel = "FILTER",
                            description = "allow MQTT clients to receive from this topic filter; repeatable")
                    @Nullable
                    List<String> subscribe,
            @Option(
                            names = "--transactional-id",
                            paramLabel = "IDS",
                            split = ",",
                            description = "allow Kafka producers to use these transactional ids")
                    @Nullable
                    List<String> transactionalIds,
            @Option(names = "--create", paramLabel = "TOPICS", split = ",", description = "allow creating these topics")
                    @Nullable
                    List<String> create,
            @Option(
                            names = "--view",
                            paramLabel = "TOPICS",
                            split = ",",
                            description = "allow seeing these topics, but not their messages")
                    @Nullable
                    List<String> view,
            @Option(
                            names = "--view-group",
                            paramLabel = "GROUPS",
                            split = ",",
                            description = "allow seeing these groups and their offsets")
                    @Nullable
                    List<String> viewGroups,
            @Option(names = "--keep", description = "add to the earlier permissions on these names") boolean keeps) {
        Map<Grant.Resource, Set<Right>> rights = new LinkedHashMap<>();
        put(rights, Grant.Kind.TOPIC, send, Right.SEND);
        put(rights, Grant.Kind.TOPIC, receive, Right.RECEIVE);
        put(rights, Grant.Kind.TOPIC, manage, Right.MANAGE);
        put(rights, Grant.Kind.GROUP, groups, Right.RECEIVE);
        put(rights, Grant.Kind.GROUP, manageGroups, Right.MANAGE);
        put(rights, Grant.Kind.MQTT, publish, Right.SEND);
        put(rights, Grant.Kind.MQTT, subscribe, Right.RECEIVE);
        put(rights, Grant.Kind.TRANSACTION, transactionalIds, Right.SEND);
        put(rights, Grant.Kind.TOPIC, create, Right.CREATE);
        put(rights, Grant.Kind.TOPIC, view, Right.VIEW);
        put(rights, Grant.Kind.GROUP, viewGroups, Right.VIEW);
        if (rights.isEmpty()) {
            throw new UsageException(
                    "no rights (expected: --send, --receive, --group, --manage, --manage-group, --publish, "
                            + "--subscribe, --transactional-id, --create, --view or --view-group)");
        }
        return server.administer(context, admin -> {
            AccountView before = admin.accounts().get(name);
            AccountView after = before;
            for (Map.Entry<Grant.Resource, Set<Right>> each : rights.entrySet()) {
                Grant.Resource resource = each.getKey();
                if (keeps) {
                    each.getValue().addAll(rightsOn(after, resource));
                }
                after = admin.accounts().grant(name, new Grant(resource.kind(), resource.pattern(), each.getValue()));
            }
            List<String> removed = removed(before, after);
            Map<String, Object> fields = UserCommands.fields(after);
            fields.put("removed", removed);
            return context.print(
                    common,
                    fields,
                    describe(after)
                            + (after.role() == Role.APPLICATION
                                    ? ""
                                    : System.lineSeparator() + "the role "
                                            + after.role().label()
                                            + " reads everything; grants add to a role, and limit nothing")
                            + (removed.isEmpty()
                                    ? ""
                                    : System.lineSeparator() + "removed " + String.join(" ", removed)
                                            + "; --keep adds rights instead of replacing them"));
        });
    }

    private static List<Right> rightsOn(AccountView user, Grant.Resource resource) {
        return user.grants().stream()
                .filter(grant -> grant.resource().equals(resource))
                .flatMap(grant -> grant.rights().stream())
                .toList();
    }

    private static List<String> removed(AccountView before, AccountView after) {
        List<String> removed = new ArrayList<>(before.aclRights());
        removed.removeAll(after.aclRights());
        for (Grant grant : before.grants()) {
            Set<Right> lost = EnumSet.copyOf(grant.rights());
            rightsOn(after, grant.resource()).forEach(lost::remove);
            if (!lost.isEmpty()) {
                removed.add(new Grant(grant.kind(), grant.pattern(), lost).toString());
            }
        }
        return removed;
    }

    private static void put(
            Map<Grant.Resource, Set<Right>> rights, Grant.Kind kind, @Nullable List<String> names, Right right) {
        if (names != null) {
            names.forEach(name -> rights.computeIfAbsent(
                            new Grant.Resource(kind, kind == Grant.Kind.MQTT ? name : name.strip()),
                            missing -> EnumSet.noneOf(Right.class))
                    .add(right));
        }
    }

    @Command(
            name = "remove",
            description = {
                "Revokes all of a user's permissions on exactly these names.",
                "With --json it prints an object: " + FIELDS
            },
            footer = {
                "  tern grant remove shop --topic orders",
                "  tern grant remove billing --topic 'orders*' --group billing"
            })
    int remove(
            @Mixin ServerOptions server,
            @Mixin CommonOptions common,
            @Parameters(paramLabel = "USER", description = "user name") String name,
            @Option(
                            names = "--topic",
                            paramLabel = "TOPICS",
                            split = ",",
                            description = "topic names or patterns, exactly as granted")
                    @Nullable
                    List<String> topics,
            @Option(
                            names = "--group",
                            paramLabel = "GROUPS",
                            split = ",",
                            description = "group names or patterns, exactly as granted")
                    @Nullable
                    List<String> groups,
            @Option(
                            names = "--mqtt",
                            paramLabel = "FILTER",
                            description = "MQTT topic filter, exactly as granted; repeatable")
                    @Nullable
                    List<String> filters,
            @Option(
                            names = "--transactional-id",
                            paramLabel = "IDS",
                            split = ",",
                            description = "transactional ids or patterns, exactly as granted")
                    @Nullable
                    List<String> transactionalIds) {
        List<Grant.Resource> requests = new ArrayList<>(resources(Grant.Kind.MQTT, filters));
        requests.addAll(resources(Grant.Kind.TOPIC, topics));
        requests.addAll(resources(Grant.Kind.GROUP, groups));
        requests.addAll(resources(Grant.Kind.TRANSACTION, transactionalIds));
        if (requests.isEmpty()) {
            throw new UsageException("choose the rights to revoke with --topic, --group, --mqtt or --transactional-id");
        }
        return server.administer(context, admin -> {
            List<AccountView> results = requests.stream()
                    .map(resource -> admin.accounts().revoke(name, resource))
                    .toList();
            AccountView user = results.get(results.size() - 1);
            return context.print(common, UserCommands.fields(user), describe(user));
        });
    }

    private static List<Grant.Resource> resources(Grant.Kind kind, @Nullable List<String> patterns) {
        return patterns == null
                ? List.of()
                : patterns.stream()
                        .map(pattern -> new Grant.Resource(kind, pattern))
                        .toList();
    }

    private static String describe(AccountView user) {
        String grants = String.join(" ", UserCommands.grants(user));
        return "user " + user.name() + " has " + (grants.isEmpty() ? "no grants" : grants);
    }
}
