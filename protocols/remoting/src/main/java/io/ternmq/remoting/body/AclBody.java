package io.ternmq.remoting.body;

import com.fasterxml.jackson.core.JsonParser;
import io.netty.buffer.ByteBuf;
import io.ternmq.admin.AccountView;
import io.ternmq.admin.Grant;
import io.ternmq.admin.Right;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** A user's ACL in RocketMQ's format: resources such as {@code Topic:orders*} with actions such as Pub and Sub. */
public final class AclBody {
    private static final String USER = "User:";

    private AclBody() {}

    /** Returns the user name from a subject of the form {@code User:name}. */
    public static String user(String subject) {
        if (!subject.startsWith(USER)) {
            throw new BodyFormatException("subject: " + subject + " (expected: User:NAME)");
        }
        return subject.substring(USER.length());
    }

    public static List<Grant> parse(ByteBuf body) {
        return JsonStreams.readList(body, "policies", AclBody::policy).stream()
                .flatMap(List::stream)
                .toList();
    }

    private static List<Grant> policy(JsonParser json) throws IOException {
        List<Grant> grants = new ArrayList<>();
        JsonStreams.readFields(json, (name, value) -> {
            if (name.equals("entries")) {
                grants.addAll(JsonStreams.readArray(value, AclBody::entry));
            }
        });
        return grants;
    }

    private static Grant entry(JsonParser json) throws IOException {
        String[] resource = {""};
        List<String> actions = new ArrayList<>();
        JsonStreams.readFields(json, (name, value) -> {
            switch (name) {
                case "resource" -> resource[0] = value.getText();
                case "actions" -> actions.addAll(JsonStreams.readArray(value, JsonParser::getText));
                case "sourceIps" -> {
                    if (!JsonStreams.readArray(value, JsonParser::getText).isEmpty()) {
                        throw new BodyFormatException(
                                "sourceIps: not empty (expected: empty, permissions by source IP are not supported)");
                    }
                }
                case "decision" -> {
                    if (!value.getText().equalsIgnoreCase("Allow")) {
                        throw new BodyFormatException("decision: " + value.getText()
                                + " (expected: Allow; anything not allowed is denied by default)");
                    }
                }
                default -> {}
            }
        });
        Grant.Resource subject = subject(resource[0]);
        return new Grant(subject.kind(), subject.pattern(), rights(subject.kind(), actions));
    }

    /** Parses a resource such as {@code Topic:orders*} or {@code Group:billing}. */
    public static Grant.Resource subject(String resource) {
        try {
            int colon = resource.indexOf(':');
            return Grant.Resource.parse(
                    colon < 0
                            ? resource
                            : resource.substring(0, colon).toLowerCase(Locale.ROOT) + resource.substring(colon));
        } catch (IllegalArgumentException unknown) {
            throw new BodyFormatException(
                    "resource: " + resource + " (expected: Topic:NAME or Group:NAME; a trailing * matches by prefix)");
        }
    }

    private static Set<Right> rights(Grant.Kind kind, List<String> actions) {
        Set<Right> rights = EnumSet.noneOf(Right.class);
        for (String action : actions) {
            switch (action.toLowerCase(Locale.ROOT)) {
                case "pub" -> rights.add(Right.SEND);
                case "sub" -> rights.add(Right.RECEIVE);
                case "create", "update", "delete" -> rights.add(Right.MANAGE);
                case "get", "list" -> {} // Implied by any other permission on the resource.
                case "all" ->
                    rights.addAll(
                            kind == Grant.Kind.TOPIC
                                    ? EnumSet.of(Right.SEND, Right.RECEIVE, Right.MANAGE)
                                    : EnumSet.of(Right.RECEIVE, Right.MANAGE));
                default ->
                    throw new BodyFormatException(
                            "action: " + action + " (expected: Pub, Sub, Create, Update, Delete, Get, List or All)");
            }
        }
        if (rights.isEmpty()) {
            throw new BodyFormatException("actions: " + actions
                    + " (expected: one of Pub, Sub, Create, Update, Delete, All; use the role reader for "
                    + "read-only access)");
        }
        return rights;
    }

    /** Returns the user's explicit grants, without those implied by the user type. */
    public static JsonBody of(AccountView user) {
        List<JsonObjectBody> entries = user.grants().stream()
                .map(grant -> JsonObjectBody.of("resource", resource(grant))
                        .with(
                                "actions",
                                grant.rights().stream()
                                        .sorted()
                                        .flatMap(right -> actions(right).stream())
                                        .distinct()
                                        .toList())
                        .with("sourceIps", List.of())
                        .with("decision", "Allow"))
                .toList();
        return JsonObjectBody.of("subject", USER + user.name())
                .with(
                        "policies",
                        List.of(JsonObjectBody.of("policyType", "Custom").with("entries", entries)));
    }

    /** Formats the grant's resource in RocketMQ's notation. */
    public static String resource(Grant grant) {
        String text = new Grant.Resource(grant.kind(), grant.pattern()).toString();
        return Character.toUpperCase(text.charAt(0)) + text.substring(1);
    }

    private static List<String> actions(Right right) {
        return switch (right) {
            case SEND -> List.of("Pub");
            case RECEIVE -> List.of("Sub");
            case MANAGE -> List.of("Create", "Update", "Delete");
            // Create would be copied back as the manage right.
            case CREATE, VIEW -> List.of("Get");
        };
    }
}
