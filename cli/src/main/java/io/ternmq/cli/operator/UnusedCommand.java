package io.ternmq.cli.operator;

import io.ternmq.admin.Capability;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.common.UnusedHolders;
import io.ternmq.admin.common.UnusedHolders.Holder;
import io.ternmq.admin.common.UnusedHolders.Kind;
import io.ternmq.cli.argument.Amounts;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.DryRun;
import io.ternmq.cli.command.PurgeConfirmation;
import io.ternmq.cli.command.QueueCommand;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.Fields;
import io.ternmq.cli.terminal.Listing;
import io.ternmq.cli.terminal.Ranges;
import io.ternmq.cli.terminal.UsageException;
import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "unused",
        description = {
            "Lists the consumer groups and MQTT sessions that nobody has used for some time, with the messages that they "
                    + "hold. With --delete it deletes them, except those that are used again meanwhile.",
            "With --json it prints an object: holders (objects: kind, name, unusedSince, unconsumed, bytes (of a group), deadLetters, "
                    + "deleted), deleted, dryRun."
        },
        footer = {"  tern unused --for 30d", "  tern unused --for 30d --only sessions sensor- --delete"})
final class UnusedCommand extends QueueCommand {
    private static final Duration DURATION_MAX = Duration.ofDays(3_653);

    @Parameters(paramLabel = "PREFIX", arity = "0..1", description = "only names and client ids that begin with this")
    private String prefix = "";

    @Option(
            names = "--for",
            paramLabel = "DURATION",
            required = true,
            description = "the least time since the last use")
    private String duration = "";

    @Option(names = "--only", paramLabel = "KIND", description = "groups or sessions (default: both)")
    private @Nullable String only;

    @Option(
            names = "--max",
            paramLabel = "N",
            defaultValue = "10000",
            description = "maximum number of groups and sessions; 0 for all (default: ${DEFAULT-VALUE})")
    private int countMax;

    @Option(names = "--delete", description = "deletes them after a confirmation; dead letters are kept")
    private boolean deletes;

    @Mixin
    private final PurgeConfirmation confirmation = new PurgeConfirmation();

    @Mixin
    private final DryRun dryRun = new DryRun();

    UnusedCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() throws IOException {
        long unusedMs = Amounts.duration("--for", duration, Duration.ofSeconds(1), DURATION_MAX)
                .toMillis();
        int limit = Ranges.check("--max", countMax, 0, Integer.MAX_VALUE) == 0 ? Integer.MAX_VALUE : countMax;
        Set<Kind> kinds = kinds();
        boolean isDeleting = deletes && !dryRun.isSet();
        if (isDeleting) {
            confirmation.requirePossible(context, "unused groups and sessions");
        }
        return server.administer(context, admin -> {
            if (!admin.capabilities().contains(Capability.MQTT)) {
                kinds.remove(Kind.SESSION);
            }
            if (kinds.isEmpty()) {
                throw new UsageException("--only: sessions (expected: groups, since this queue has no MQTT)");
            }
            List<Holder> found = new UnusedHolders(kinds, prefix, unusedMs, limit).find(admin);
            if (!common.json() && !found.isEmpty()) {
                listing(found).print(false, context.out());
                context.out().flush();
            }
            if (found.size() == limit) {
                context.err().println("tern unused: there may be more; --max 0 takes all");
            }
            if (!isDeleting || found.isEmpty()) {
                return print(found, List.of(), summary(found) + (deletes && dryRun.isSet() ? " would be deleted" : ""));
            }
            return confirmation.isConfirmed(context, summary(found)) ? delete(admin, found) : ExitStatus.FAILED;
        });
    }

    private Set<Kind> kinds() {
        return switch (only) {
            case null -> EnumSet.allOf(Kind.class);
            case "groups" -> EnumSet.of(Kind.GROUP);
            case "sessions" -> EnumSet.of(Kind.SESSION);
            default -> throw new UsageException("--only: '" + only + "' (expected: groups or sessions)");
        };
    }

    private int delete(ServerAdmin admin, List<Holder> found) {
        List<Holder> deleted = new ArrayList<>();
        for (Holder holder : found) {
            try {
                if (holder.delete(admin)) {
                    deleted.add(holder);
                } else {
                    context.err()
                            .println("tern unused: skipped '" + holder.name()
                                    + "', which was used or deleted meanwhile");
                }
            } catch (RuntimeException failure) {
                context.err()
                        .println("tern unused: stopped at '" + holder.name() + "', after deleting " + summary(deleted));
                throw failure;
            }
        }
        return print(found, deleted, "deleted " + summary(deleted));
    }

    private int print(List<Holder> found, List<Holder> deleted, String text) {
        Set<Holder> gone = Set.copyOf(deleted);
        List<Map<String, Object>> rows = listing(found).objects();
        for (int i = 0; i < rows.size(); i++) {
            rows.get(i).remove("bytes", "");
            rows.get(i).put("deleted", gone.contains(found.get(i)));
        }
        return printResult(Fields.of("holders", rows, "deleted", deleted.size(), "dryRun", dryRun.isSet()), text);
    }

    private static Listing listing(List<Holder> holders) {
        var listing = new Listing("kind", "name", "unusedSince", "unconsumed", "bytes", "deadLetters");
        holders.forEach(holder -> listing.row(
                holder.kind().name().toLowerCase(Locale.ROOT),
                holder.name(),
                holder.unusedSince().truncatedTo(ChronoUnit.SECONDS).toString(),
                holder.unconsumed(),
                holder.bytes() == null ? "" : holder.bytes(),
                holder.deadLetters()));
        return listing;
    }

    private static String summary(List<Holder> holders) {
        long groupCount =
                holders.stream().filter(holder -> holder.kind() == Kind.GROUP).count();
        return count(groupCount, "unused group") + " and " + count(holders.size() - groupCount, "unused MQTT session")
                + " with "
                + count(holders.stream().mapToLong(Holder::unconsumed).sum(), "unconsumed message");
    }

    private static String count(long count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }
}
