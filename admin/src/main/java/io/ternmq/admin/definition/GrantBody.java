package io.ternmq.admin.definition;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.Grant;
import io.ternmq.admin.Right;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A {@link Grant} in a request or a document. */
public record GrantBody(
        Grant.@Nullable Kind kind,
        @Nullable String pattern,
        @Nullable List<Right> rights) {
    private static final String KINDS = "topic, group, mqtt or transaction";
    private static final String PATTERNS = "a name, a prefix followed by *, or an MQTT topic filter";

    public Grant grant() {
        try {
            return new Grant(
                    AdminException.require("kind", kind, KINDS),
                    AdminException.require("pattern", pattern, PATTERNS),
                    Set.copyOf(AdminException.require("rights", rights, "a list of send, receive or manage")));
        } catch (IllegalArgumentException invalid) {
            throw AdminException.invalid(String.valueOf(invalid.getMessage()));
        }
    }
}
