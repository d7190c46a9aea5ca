package io.ternmq.cli.security;

import io.ternmq.admin.AccountAdmin;
import io.ternmq.admin.Quota;
import io.ternmq.admin.QuotaView;
import io.ternmq.admin.text.SizeText;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.QueueCommand;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.Listing;
import io.ternmq.cli.terminal.UsageException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "quota",
        description = {
            "Shows or changes the quotas of users. A quota holds for all protocols and nodes together.",
            "Without a user, lists the default quota, as the user *, and every user that a quota applies to. A limit is "
                    + "a number or a size, 'unlimited', or 'default' to remove it. Omitted options keep their values.",
            "With --json it prints an array of objects: user, quota, limit, used, isDefault."
        },
        footer = {
            "  tern user quota",
            "  tern user quota shop --bytes-in 10MiB --stored-bytes 50GiB",
            "  tern user quota --default --connections 100",
            "  tern user quota shop --connections unlimited --bytes-in default"
        })
final class QuotaCommand extends QueueCommand {
    @Parameters(paramLabel = "USER", arity = "0..1", description = "user name")
    private @Nullable String user;

    @Option(names = "--default", description = "the quota of users who have no limits of their own")
    private boolean isDefault;

    @Option(names = "--bytes-in", paramLabel = "LIMIT", description = "bytes per second that the user may send")
    private @Nullable String bytesIn;

    @Option(names = "--bytes-out", paramLabel = "LIMIT", description = "bytes per second that the user may consume")
    private @Nullable String bytesOut;

    @Option(names = "--connections", paramLabel = "LIMIT", description = "open connections and HTTP requests")
    private @Nullable String connections;

    @Option(names = "--partitions", paramLabel = "LIMIT", description = "partitions that the user may create")
    private @Nullable String partitions;

    @Option(names = "--stored-bytes", paramLabel = "LIMIT", description = "size of the user's retained messages")
    private @Nullable String storedBytes;

    QuotaCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() {
        if (user != null && isDefault) {
            throw new UsageException("--default: with the user " + user + " (expected: only one of them)");
        }
        String name = isDefault ? Quota.DEFAULT_USER : user;
        Quota limits = Quota.of(this::limit);
        List<Quota.Kind> removed = Stream.of(Quota.Kind.values())
                .filter(kind -> "default".equals(text(kind)))
                .toList();
        boolean isChange = !limits.equals(Quota.NONE) || !removed.isEmpty();
        if (name == null && isChange) {
            throw new UsageException("USER: missing (expected: the user whose quota changes, or --default)");
        }
        return server.administer(context, admin -> {
            AccountAdmin accounts = admin.accounts();
            return print(
                    name == null
                            ? accounts.quotas()
                            : List.of(
                                    isChange
                                            ? accounts.changeQuota(name, limits, removed, false)
                                            : accounts.quota(name)));
        });
    }

    private @Nullable String text(Quota.Kind kind) {
        return switch (kind) {
            case BYTES_IN -> bytesIn;
            case BYTES_OUT -> bytesOut;
            case CONNECTIONS -> connections;
            case PARTITIONS -> partitions;
            case STORED_BYTES -> storedBytes;
        };
    }

    private @Nullable Long limit(Quota.Kind kind) {
        String text = text(kind);
        if (text == null || text.equals("default")) {
            return null;
        } else if (text.equals("unlimited")) {
            return 0L;
        }
        return SizeText.parse(text)
                .filter(limit -> limit >= 1 && limit <= Quota.LIMIT_MAX && (kind.isInBytes() || text.matches("\\d+")))
                .orElseThrow(() -> new UsageException("--" + kind.label() + ": '" + text + "' (expected: "
                        + (kind.isInBytes() ? "a size such as 10MiB" : "a number from 1") + ", unlimited or default)"));
    }

    private int print(List<QuotaView> views) {
        var listing = new Listing("user", "quota", "limit", "used", "isDefault").titled("isDefault", "DEFAULT");
        for (QuotaView view : views) {
            for (Quota.Kind kind : Quota.Kind.values()) {
                Long limit = view.limits().get(kind);
                Long used = view.used().get(kind);
                if (limit != null) {
                    listing.row(
                            view.user(),
                            kind.label(),
                            cell(kind, limit, false),
                            cell(kind, Objects.requireNonNullElse(used, 0L), true),
                            view.own().get(kind) == null || view.user().equals(Quota.DEFAULT_USER));
                }
            }
        }
        if (listing.size() == 0 && !common.json()) {
            context.out().println("no limits");
            return ExitStatus.OK;
        }
        return context.print(common, listing);
    }

    private Object cell(Quota.Kind kind, long amount, boolean isRounded) {
        if (common.json() || !kind.isInBytes()) {
            return amount;
        }
        return SizeText.format(isRounded ? rounded(amount) : amount) + (kind == Quota.Kind.STORED_BYTES ? "" : "/s");
    }

    /** Rounds down to the largest unit that leaves at least two digits. */
    private static long rounded(long bytes) {
        long unit = 1;
        while (bytes / unit >= 10 * 1_024) {
            unit *= 1_024;
        }
        return bytes - bytes % unit;
    }
}
