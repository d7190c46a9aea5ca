package io.ternmq.node.admin.grant;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Whoever may delete a topic may do so with a bound, although the count and the closing need other rights. */
final class TopicGrants {
    static final Map<String, GrantRules.Rule> RULES = Map.of("topics.deleteWithin", TopicGrants::delete);

    private TopicGrants() {}

    private static @Nullable Object delete(GrantedCall call) {
        call.user().requireDeleteTopic(call.subject());
        return call.run();
    }
}
