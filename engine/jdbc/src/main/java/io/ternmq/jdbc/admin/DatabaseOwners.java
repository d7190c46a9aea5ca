package io.ternmq.jdbc.admin;

import io.ternmq.admin.DefinitionAdmin.Claim;
import io.ternmq.admin.DefinitionAdmin.Kind;
import io.ternmq.admin.DefinitionAdmin.Owned;
import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.admin.common.DefinitionRules;
import io.ternmq.admin.definition.RunningInstance;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.jdbc.state.EntryRows;
import io.ternmq.jdbc.state.OwnerEntries;
import java.nio.charset.StandardCharsets;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The owners of definitions, and the instances that declare them, in a database. */
record DatabaseOwners(AdminContext context, ServerAdmin admin) implements DefinitionRules.OwnerStorage {

    private static final String INSTANCES = "declaring";

    private EntryRows rows() {
        return new EntryRows(context.parts().dialect());
    }

    @Override
    public List<Owned> owners() {
        return context.sql().call(new OwnerEntries(rows())::all);
    }

    @Override
    public void own(@Nullable String owner, List<Claim> claims) {
        var entries = new OwnerEntries(rows());
        Map<Kind, Optional<Set<String>>> existing = new EnumMap<>(Kind.class);
        for (Claim claim : claims) {
            boolean exists = existing.computeIfAbsent(claim.kind(), this::names)
                    .map(names -> names.contains(claim.name()))
                    .orElse(true);
            if (exists || owner == null) {
                Optional<String> stored = context.sql().call(connection -> entries.claim(connection, claim, owner));
                claim.requireFree(stored.orElse(null), owner);
            }
        }
    }

    /** Returns nothing for a kind that only a server in front of the database knows. */
    private Optional<Set<String>> names(Kind kind) {
        Stream<String> names = switch (kind) {
            case TOPIC -> admin.topics().allSettings().stream().map(TopicAdmin.Settings::name);
            case GROUP -> admin.groups().allSettings().stream().map(GroupAdmin.Settings::name);
            case SCHEDULE ->
                admin.schedules().list().stream().map(each -> each.schedule().name());
            default -> null;
        };
        return Optional.ofNullable(names).map(all -> all.collect(Collectors.toSet()));
    }

    @Override
    public List<String> announce(String user, String owner, String instance, @Nullable String revision) {
        EntryRows rows = rows();
        String prefix = UUID.nameUUIDFromBytes(user.getBytes(StandardCharsets.UTF_8)) + "/"; // of a fixed length
        int countMax = 2 * LimitKind.DECLARING_INSTANCES.max(); // concurrent announcements can exceed the limit
        Map<String, RunningInstance> known =
                context.sql().call(connection -> rows.list(connection, INSTANCES, prefix, countMax)).stream()
                        .filter(entry -> entry.name().startsWith(prefix))
                        .collect(Collectors.toMap(
                                entry -> entry.name().substring(prefix.length()), entry -> parse(entry.value())));
        RunningInstance.Update update = RunningInstance.announce(
                known,
                owner,
                instance,
                revision,
                context.nowMs(),
                context.parts().session().limits());
        Optional<String> stored = Optional.ofNullable(update.stored()).map(DatabaseOwners::format);
        return context.sql().call(connection -> {
            for (String key : update.removed()) {
                var _ = rows.update(connection, INSTANCES, prefix + key, _ -> Optional.empty());
            }
            var _ = rows.update(connection, INSTANCES, prefix + update.key(), _ -> stored);
            return update.revisions();
        });
    }

    private static String format(RunningInstance instance) {
        return instance.rank() + " " + instance.untilMs() + " " + instance.revision();
    }

    private static RunningInstance parse(String text) {
        String[] words = text.split(" ", 3);
        return new RunningInstance(words[2], Long.parseLong(words[0]), Long.parseLong(words[1]));
    }
}
