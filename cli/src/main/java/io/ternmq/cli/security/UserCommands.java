package io.ternmq.cli.security;

import io.ternmq.Credentials;
import io.ternmq.admin.AccountAdmin;
import io.ternmq.admin.AccountChange;
import io.ternmq.admin.AccountView;
import io.ternmq.admin.Grant;
import io.ternmq.admin.Role;
import io.ternmq.admin.text.TextFile;
import io.ternmq.cli.argument.Amounts;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.ServerOptions;
import io.ternmq.cli.terminal.CommonOptions;
import io.ternmq.cli.terminal.Console;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.HelpOption;
import io.ternmq.cli.terminal.Listing;
import io.ternmq.cli.terminal.UsageException;
import io.ternmq.cli.text.CredentialsFile;
import io.ternmq.protocol.access.UserNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "user",
        synopsisSubcommandLabel = "COMMAND",
        description = "Lists, creates, changes and deletes users. Once a user exists, the server requires "
                + "authentication.")
final class UserCommands extends HelpOption {
    private static final int SECRET_BYTES = 24;
    private static final String FIELDS = "user, role, enabled, hasPassword, hasSecret, hasScram, grants.";

    private final CommandContext context;

    UserCommands(CommandContext context) {
        this.context = context;
    }

    @Command(
            name = "list",
            description = {
                "Lists the users with their permissions.",
                "With --json it prints an array of objects: " + FIELDS
            },
            footer = "  tern user list")
    int list(@Mixin ServerOptions server, @Mixin CommonOptions common) {
        var listing = new Listing("user", "role", "enabled", "hasPassword", "hasSecret", "hasScram", "grants")
                .titled("hasPassword", "PASSWORD")
                .titled("hasSecret", "SECRET")
                .titled("hasScram", "SCRAM");
        return server.administer(context, admin -> {
            for (AccountView user : admin.accounts().list()) {
                listing.row(
                        user.name(),
                        user.role().label(),
                        user.enabled(),
                        user.hasPassword(),
                        user.hasSecret(),
                        user.hasScram(),
                        common.json() ? grants(user) : String.join(" ", grants(user)));
            }
            return context.print(common, listing);
        });
    }

    @Command(
            name = "create",
            description = {
                "Creates a user. The first user must be an administrator; from then on the server "
                        + "requires authentication on every port.",
                "Unless a secret or password file is given, a random secret is generated and printed "
                        + "once. Applications sign requests with it: in RocketMQ clients, the user name is the "
                        + "access key and the secret is the secret key.",
                "With --json it prints an object: " + FIELDS + " Also secret, if one was generated."
            },
            footer = {
                "",
                "Roles: application (only what 'tern grant' allows), reader (reads everything), operator (changes",
                "everything except users), admin.",
                "",
                "Examples:",
                "  tern user create admin --role admin --save admin.credentials",
                "  export TERN_CREDENTIALS=admin.credentials",
                "  tern user create shop",
                "  tern user create oidc-group:shop    # rights for a group of the identity provider; gets no secret",
                "  tern user create anna --role reader --password-file -"
            })
    int create(
            @Mixin ServerOptions server,
            @Mixin CommonOptions common,
            @Parameters(paramLabel = "USER", description = "user name") String name,
            @Mixin UserOptions options,
            @Option(
                            names = "--save",
                            paramLabel = "FILE",
                            description =
                                    "write the name and secret to this file, for --credentials, instead of printing the secret")
                    @Nullable
                    Path save) {
        AccountChange given = options.change(context.console());
        boolean needsNoSecret =
                UserNames.isOfProvider(name) || UserNames.isDistinguished(name) || name.equals(UserNames.EVERYONE);
        boolean isGenerated = given.secret() == null && given.password() == null && !needsNoSecret;
        String secret = isGenerated ? randomSecret() : given.secret();
        var change = new AccountChange(given.role(), given.enabled(), given.password(), secret, null);
        if (save != null && secret == null) {
            throw new UsageException("--save: " + save + " (expected: only for a user with a secret)");
        }
        if (save != null && Files.exists(save)) {
            throw new UsageException("--save: " + save + " (expected: a file that does not exist yet)");
        }
        return server.administer(context, admin -> {
            Map<String, Object> created = fields(admin.accounts().put(name, change, AccountAdmin.Mode.CREATE));
            boolean isSaved = save != null && secret != null && save(save, new Credentials(name, secret));
            if (isGenerated && !isSaved && secret != null) {
                created.put("secret", secret);
            }
            context.print(common, created, "user " + name + " is created, role " + created.get("role"));
            if (!common.json() && created.containsKey("secret")) {
                context.out().println("secret  " + secret + "  (it is not shown again)");
            }
            return save == null || isSaved ? ExitStatus.OK : ExitStatus.FAILED;
        });
    }

    private static String randomSecret() {
        byte[] bytes = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(bytes);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    /** Returns false if the file cannot be written, so that the caller prints the secret instead. */
    private boolean save(Path file, Credentials credentials) {
        try {
            CredentialsFile.write(file, credentials);
            return true;
        } catch (IOException unwritable) {
            context.err()
                    .println("tern user create: --save: " + unwritable
                            + "; the user exists, so keep its secret yourself");
            return false;
        }
    }

    @Command(
            name = "set",
            description = {
                "Updates a user. Omitted options keep their values.",
                "With --json it prints an object: " + FIELDS
            },
            footer = {
                "  tern user set anna --role operator",
                "  tern user set shop --enabled no",
                "  tern user set shop --secret-file new-secret.txt"
            })
    int set(
            @Mixin ServerOptions server,
            @Mixin CommonOptions common,
            @Parameters(paramLabel = "USER", description = "user name") String name,
            @Mixin UserOptions options) {
        AccountChange change = options.change(context.console());
        if (change.equals(new AccountChange(null, null, null, null, null))) {
            throw new UsageException(
                    "nothing to change (expected: --role, --enabled, --secret-file or --password-file)");
        }
        return server.administer(context, admin -> {
            AccountView changed = admin.accounts().put(name, change, AccountAdmin.Mode.CHANGE);
            String note = change.secret() == null || changed.previousSecretUntil() == null
                    ? ""
                    : "; it had this secret already, and the previous one stays valid until "
                            + changed.previousSecretUntil()
                            + " (to end it, repeat 'tern user rotate' with --overlap 1s)";
            return context.print(common, fields(changed), "user " + name + " is changed" + note);
        });
    }

    @Command(
            name = "password",
            description = {
                "Changes your own password, and ends your console sessions.",
                "With --json it prints an object: changed."
            },
            footer = "  tern user password --current-file old.txt --password-file new.txt")
    int password(
            @Mixin ServerOptions server,
            @Mixin CommonOptions common,
            @Option(
                            names = "--current-file",
                            required = true,
                            paramLabel = "FILE",
                            description = "file whose first line is the current password; - for standard input")
                    String currentFile,
            @Option(
                            names = "--password-file",
                            required = true,
                            paramLabel = "FILE",
                            description = "file whose first line is the new password; - for standard input")
                    String passwordFile) {
        String current = UserOptions.firstLine("--current-file", currentFile, context.console());
        String password = UserOptions.firstLine("--password-file", passwordFile, context.console());
        return server.administer(context, admin -> {
            admin.accounts().changePassword(current, password);
            return context.print(common, Map.of("changed", true), "your password is changed");
        });
    }

    @Command(
            name = "rotate",
            description = {
                "Replaces a user's secret without an outage. The old secret stays valid for the overlap; connections "
                        + "that logged in with it end after that.",
                "A repeat can shorten the overlap, but never extends it.",
                "With --json it prints an object: " + FIELDS + " Also previousSecretUntil."
            },
            footer = "  tern user rotate shop --secret-file new-secret.txt --overlap 24h")
    int rotate(
            @Mixin ServerOptions server,
            @Mixin CommonOptions common,
            @Parameters(paramLabel = "USER", description = "user name") String name,
            @Option(
                            names = "--secret-file",
                            required = true,
                            paramLabel = "FILE",
                            description = "file whose first line is the new secret; - for standard input")
                    String secretFile,
            @Option(
                            names = "--overlap",
                            required = true,
                            paramLabel = "DURATION",
                            description = "how long the old secret stays valid")
                    String overlap) {
        long seconds = Amounts.duration("--overlap", overlap, Duration.ofSeconds(1), Duration.ofDays(365))
                .toSeconds();
        String secret = UserOptions.firstLine("--secret-file", secretFile, context.console());
        return server.administer(context, admin -> {
            AccountView user = admin.accounts().rotateSecret(name, seconds, secret);
            return context.print(
                    common,
                    fields(user),
                    user.previousSecretUntil() == null
                            ? "user " + name + " has this secret, and no other"
                            : "user " + name + " has the new secret; the old one is valid until "
                                    + user.previousSecretUntil());
        });
    }

    @Command(
            name = "delete",
            description = {
                "Deletes a user and the user's tokens, without confirmation. The last administrator "
                        + "cannot be deleted.",
                "With --json it prints an object: " + FIELDS
            },
            footer = "  tern user delete shop")
    int delete(
            @Mixin ServerOptions server,
            @Mixin CommonOptions common,
            @Parameters(paramLabel = "USER", description = "user name") String name) {
        return server.administer(
                context,
                admin -> context.print(common, fields(admin.accounts().delete(name)), "user " + name + " is deleted"));
    }

    @Command(
            name = "import",
            description = {
                "Imports RocketMQ 4 accounts from plain_acl.yml, all of them or none. An existing user keeps "
                        + "what its account leaves out.",
                "With --json it prints an array of objects: user, role, grants."
            },
            footer = {
                "  tern user import plain_acl.yml --dry-run",
                "  tern user import /opt/rocketmq/conf/plain_acl.yml"
            })
    int importFile(
            @Mixin ServerOptions server,
            @Mixin CommonOptions common,
            @Parameters(paramLabel = "FILE", description = "RocketMQ's plain_acl.yml") Path file,
            @Option(names = "--dry-run", description = "only show what would be imported") boolean isTrial) {
        PlainAcl found = PlainAcl.read(file);
        found.warnings().forEach(warning -> context.err().println("not imported: " + warning));
        var listing = new Listing("user", "role", "grants");
        if (isTrial) {
            found.users().forEach(user -> listing.row(user.name(), user.role().label(), text(user.grants())));
        } else {
            server.administer(context, admin -> put(admin.accounts(), found.users()))
                    .forEach(user -> listing.row(user.name(), user.role().label(), text(user.grants())));
        }
        return context.print(common, listing);
    }

    private List<AccountView> put(AccountAdmin accounts, List<PlainAcl.User> users) {
        Map<String, List<Grant>> current =
                accounts.list().stream().collect(Collectors.toMap(AccountView::name, AccountView::grants));
        List<AccountAdmin.NamedChange> changes = users.stream()
                .map(user -> new AccountAdmin.NamedChange(
                        user.name(), user.change(current.getOrDefault(user.name(), List.of()))))
                .toList();
        return accounts.putAll(changes);
    }

    private static String text(List<Grant> grants) {
        return grants.stream().map(Grant::toString).collect(Collectors.joining(" "));
    }

    static Map<String, Object> fields(AccountView user) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("user", user.name());
        fields.put("role", user.role().label());
        fields.put("enabled", user.enabled());
        fields.put("hasPassword", user.hasPassword());
        fields.put("hasSecret", user.hasSecret());
        fields.put("hasScram", user.hasScram());
        fields.put("grants", grants(user));
        if (user.previousSecretUntil() != null) {
            fields.put("previousSecretUntil", user.previousSecretUntil().toString());
        }
        return fields;
    }

    static List<String> grants(AccountView user) {
        return Stream.concat(user.grants().stream().map(Grant::toString), user.aclRights().stream())
                .toList();
    }

    /**
     * The options that set a user's attributes. Secrets are read from files, because every user of the machine can see
     * a process's command line.
     */
    static final class UserOptions {
        @Option(names = "--role", paramLabel = "ROLE", description = "application, reader, operator or admin")
        private @Nullable String role;

        @Option(names = "--enabled", paramLabel = "yes|no", description = "enable or disable the user")
        private @Nullable String enabled;

        @Option(
                names = "--secret-file",
                paramLabel = "FILE",
                description = "file whose first line is the secret for signing requests; - for standard input")
        private @Nullable String secretFile;

        @Option(
                names = "--password-file",
                paramLabel = "FILE",
                description = "file whose first line is the login password; - for standard input")
        private @Nullable String passwordFile;

        AccountChange change(Console console) {
            if (enabled != null && !List.of("yes", "no").contains(enabled)) {
                throw new UsageException("--enabled: '" + enabled + "' (expected: yes or no)");
            }
            String secret = secretFile == null ? null : firstLine("--secret-file", secretFile, console);
            String password = passwordFile == null ? null : firstLine("--password-file", passwordFile, console);
            return new AccountChange(
                    role == null ? null : Role.parse(role),
                    enabled == null ? null : enabled.equals("yes"),
                    password,
                    secret,
                    null);
        }

        private static String firstLine(String option, String file, Console console) {
            try {
                String text = file.equals("-") ? TextFile.read(console.in()) : TextFile.read(Path.of(file));
                String first = text.lines()
                        .findFirst()
                        .filter(line -> !line.isEmpty())
                        .orElseThrow(() -> new UsageException(option + ": " + file + " is empty (expected: a line)"));
                // Reject stray spaces. For example, "echo secret > file" on Windows writes a trailing space.
                if (!first.equals(first.strip())) {
                    throw new UsageException(
                            option + ": the line in " + file + " begins or ends with a space (expected: none)");
                }
                return first;
            } catch (IOException unreadable) {
                throw new UsageException(option + ": cannot read " + file + ": " + unreadable.getMessage());
            }
        }
    }
}
