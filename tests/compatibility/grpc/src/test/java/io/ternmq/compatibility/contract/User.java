package io.ternmq.compatibility.contract;

import java.util.ArrayList;
import java.util.List;

/** A user's secret, which signs requests, and a token for HTTP. */
public record User(String name, String secret, String token) {
    private static final String GRANT = "{'kind': '%s', 'pattern': '%s', 'rights': [%s]}";

    /** Creates a user with these lists of quoted rights on all topics and all groups. */
    static User create(Rest operator, String name, String topicRights, String groupRights) throws Exception {
        return create(operator, name, topicRights, groupRights, List.of("*"));
    }

    static User create(Rest operator, String name, String topicRights, String groupRights, List<String> groups)
            throws Exception {
        List<String> grants = new ArrayList<>();
        if (!topicRights.isEmpty()) {
            grants.add(GRANT.formatted("topic", "*", topicRights));
        }
        if (!groupRights.isEmpty()) {
            groups.forEach(pattern -> grants.add(GRANT.formatted("group", pattern, groupRights)));
        }
        String secret = "secret-of-" + name;
        operator.call("PUT", "users/" + name, "{'secret': '" + secret + "', 'grants': " + grants + "}");
        String token = operator.call("POST", "tokens", "{'user': '" + name + "', 'label': 'contract'}")
                .text("token", "");
        return new User(name, secret, token);
    }
}
