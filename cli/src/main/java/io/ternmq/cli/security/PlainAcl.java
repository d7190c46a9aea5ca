package io.ternmq.cli.security;

import io.ternmq.admin.AccountChange;
import io.ternmq.admin.Grant;
import io.ternmq.admin.Right;
import io.ternmq.admin.Role;
import io.ternmq.admin.text.TextFile;
import io.ternmq.cli.terminal.UsageException;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;

/**
 * Converts the accounts in RocketMQ 4's {@code plain_acl.yml} to users. Values are read verbatim: a secret key such as
 * 0123 is not a number. If an entry is unsupported and omitting it only makes the server stricter, it is skipped with
 * a warning. Any other unsupported entry fails the import.
 */
final class PlainAcl {
    private static final String DENY = "DENY";
    private static final Set<String> KNOWN = Set.of(
            "accessKey",
            "secretKey",
            "whiteRemoteAddress",
            "admin",
            "defaultTopicPerm",
            "defaultGroupPerm",
            "topicPerms",
            "groupPerms");

    private final Path file;
    private final List<User> users = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    /**
     * @param name the access key
     * @param setsRole whether the account has the key {@code admin}
     * @param kinds the kinds of grants for which the account has a key
     */
    record User(String name, Role role, String secret, List<Grant> grants, boolean setsRole, Set<Grant.Kind> kinds) {
        /** Returns the change that keeps whatever the account leaves out. */
        AccountChange change(List<Grant> currentGrants) {
            List<Grant> all = new ArrayList<>(grants);
            currentGrants.stream()
                    .filter(grant -> !kinds.contains(grant.kind()))
                    .forEach(all::add);
            return new AccountChange(setsRole ? role : null, null, null, secret, all);
        }

        /** Omits the secret. */
        @Override
        public String toString() {
            return name + ", " + change(List.of());
        }
    }

    private PlainAcl(Path file) {
        this.file = file;
    }

    /** @throws UsageException if the file is unreadable or has an entry that cannot be imported */
    static PlainAcl read(Path file) {
        var read = new PlainAcl(file);
        try {
            Node root = new Yaml(new LoaderOptions()).compose(new StringReader(TextFile.read(file)));
            if (!(root instanceof MappingNode all)) {
                throw read.invalid(root, "no accounts", "accounts, as RocketMQ's plain_acl.yml has them");
            }
            read.parseRoot(all);
        } catch (IOException unreadable) {
            throw new UsageException("cannot read " + file + ": " + unreadable.getMessage());
        } catch (MarkedYAMLException noYaml) {
            Mark where = noYaml.getProblemMark();
            throw new UsageException(file + (where == null ? "" : ", line " + (where.getLine() + 1)) + ": "
                    + noYaml.getProblem() + " (expected: YAML, indented by spaces)");
        } catch (YAMLException noYaml) { // for example, a file with control characters
            throw new UsageException(file + ": no YAML: "
                    + String.valueOf(noYaml.getMessage()).lines().findFirst().orElse(""));
        }
        return read;
    }

    /** Returns the users, administrators first, because the first user must be an administrator. */
    List<User> users() {
        return users.stream()
                .sorted(Comparator.comparing(User::role).reversed())
                .toList();
    }

    List<String> warnings() {
        return warnings;
    }

    private void parseRoot(MappingNode all) {
        if (!texts(value(all, "globalWhiteRemoteAddresses")).isEmpty()) {
            warnings.add("globalWhiteRemoteAddresses: clients there have to sign as well");
        }
        Node accounts = value(all, "accounts");
        if (!(accounts instanceof SequenceNode list)) {
            throw invalid(accounts == null ? all : accounts, "no list of accounts", "accounts:");
        }
        for (Node account : list.getValue()) {
            if (!(account instanceof MappingNode fields)) {
                throw invalid(account, "no account", "accessKey and secretKey");
            }
            User user = user(fields);
            if (users.stream().anyMatch(earlier -> earlier.name().equals(user.name()))) {
                throw invalid(account, "accessKey: " + user.name() + " for the second time", "each account once");
            }
            users.add(user);
        }
    }

    private User user(MappingNode account) {
        String name = text(account, "accessKey", "");
        String secret = text(account, "secretKey", "");
        if (name.isEmpty() || secret.isEmpty()) {
            throw invalid(account, "an account without accessKey or secretKey", "both");
        }
        if (!texts(value(account, "whiteRemoteAddress")).isEmpty()) {
            warnings.add(name + ": whiteRemoteAddress: clients there have to sign as well");
        }
        for (NodeTuple field : account.getValue()) {
            if (field.getKeyNode() instanceof ScalarNode key
                    && !KNOWN.contains(key.getValue().strip())) {
                warnings.add(name + ": " + key.getValue() + ": not known");
            }
        }
        boolean admin = text(account, "admin", "false").equalsIgnoreCase("true");
        List<Grant> grants = new ArrayList<>();
        if (!admin) {
            grants(account, Grant.Kind.TOPIC, "defaultTopicPerm", "topicPerms", grants);
            grants(account, Grant.Kind.GROUP, "defaultGroupPerm", "groupPerms", grants);
        }
        Set<Grant.Kind> kinds = EnumSet.noneOf(Grant.Kind.class);
        if (value(account, "defaultTopicPerm") != null || value(account, "topicPerms") != null) {
            kinds.add(Grant.Kind.TOPIC);
        }
        if (value(account, "defaultGroupPerm") != null || value(account, "groupPerms") != null) {
            kinds.add(Grant.Kind.GROUP);
        }
        return new User(
                name, admin ? Role.ADMIN : Role.APPLICATION, secret, grants, value(account, "admin") != null, kinds);
    }

    /**
     * Converts an account's topic or group permissions to grants. The import fails if an entry allows less than the
     * account's default, because TernMQ's grants can only add permissions.
     */
    private void grants(MappingNode account, Grant.Kind kind, String defaultName, String listName, List<Grant> grants) {
        Node defaultNode = value(account, defaultName);
        Set<Right> defaultRights =
                defaultNode == null ? Set.of() : rights(kind, defaultNode, text(account, defaultName, DENY));
        add(grants, kind, "*", defaultRights);
        Node list = value(account, listName);
        for (Node entry : entries(list)) {
            String text = entry instanceof ScalarNode scalar ? scalar.getValue() : "";
            int equals = text.indexOf('=');
            if (equals < 1) {
                throw invalid(entry, listName + ": " + text, "NAME=PUB|SUB");
            }
            Set<Right> rights = rights(kind, entry, text.substring(equals + 1));
            if (!rights.containsAll(defaultRights)) {
                throw invalid(
                        entry,
                        listName + ": " + text + ", less than " + defaultName,
                        defaultName + ": DENY, and each " + kind.label()
                                + " that is allowed, since permissions are only additive");
            }
            add(grants, kind, text.substring(0, equals).strip(), rights);
        }
    }

    /** A single value counts as a list of one. */
    private static List<Node> entries(@Nullable Node list) {
        if (list instanceof SequenceNode several) {
            return several.getValue();
        }
        return list == null
                        || (list instanceof ScalarNode one
                                && Set.of("", "~", "null")
                                        .contains(one.getValue().strip()))
                ? List.of()
                : List.of(list);
    }

    private static void add(List<Grant> grants, Grant.Kind kind, String name, Set<Right> rights) {
        if (!rights.isEmpty()) {
            grants.add(new Grant(kind, name, rights));
        }
    }

    /** PUB has no meaning for a group and is ignored. */
    private Set<Right> rights(Grant.Kind kind, Node where, String text) {
        Set<Right> rights = EnumSet.noneOf(Right.class);
        for (String word : text.strip().toUpperCase(Locale.ROOT).split("\\|", -1)) {
            switch (word.strip()) {
                case "PUB" -> rights.add(Right.SEND);
                case "SUB" -> rights.add(Right.RECEIVE);
                case "ANY" -> rights.addAll(List.of(Right.SEND, Right.RECEIVE));
                case DENY, "" -> {}
                default -> throw invalid(where, "permission: " + word.strip(), "PUB, SUB, PUB|SUB or DENY");
            }
        }
        if (kind == Grant.Kind.GROUP) {
            rights.remove(Right.SEND);
        }
        return rights;
    }

    private @Nullable Node value(MappingNode fields, String name) {
        Node found = null;
        for (NodeTuple field : fields.getValue()) {
            if (field.getKeyNode() instanceof ScalarNode key
                    && key.getValue().strip().equals(name)) {
                if (found != null) {
                    throw invalid(key, name + " for the second time", "each key once");
                }
                found = field.getValueNode();
            }
        }
        return found;
    }

    private String text(MappingNode fields, String name, String missing) {
        return value(fields, name) instanceof ScalarNode scalar
                        && !scalar.getValue().isBlank()
                ? scalar.getValue().strip()
                : missing;
    }

    private static List<String> texts(@Nullable Node node) {
        if (node instanceof SequenceNode several) {
            return several.getValue().stream()
                    .flatMap(each -> texts(each).stream())
                    .collect(Collectors.toList());
        }
        return node instanceof ScalarNode scalar && !scalar.getValue().isBlank()
                ? List.of(scalar.getValue())
                : List.of();
    }

    private UsageException invalid(@Nullable Node where, String what, String expected) {
        int line = where == null ? 1 : where.getStartMark().getLine() + 1;
        return new UsageException(file + ", line " + line + ": " + what + " (expected: " + expected + ")");
    }
}
