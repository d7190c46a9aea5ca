package io.ternmq.kafka.access;

import io.ternmq.admin.Grant;
import io.ternmq.admin.NameEscaping;
import io.ternmq.kafka.admin.AdminRejection;
import io.ternmq.kafka.api.DescribeAclsApi;
import io.ternmq.kafka.codec.KafkaError;
import org.jspecify.annotations.Nullable;

/** The resources of an ACL, as Kafka's protocol names them. */
record ResourcePattern(byte type, String name, byte patternType) {
    /** In a filter, matches every resource type, pattern type, operation or permission type. */
    static final byte ANY = 1;

    static final String WILDCARD = "*";

    private static final byte TOPIC = 2;
    private static final byte GROUP = 3;
    private static final byte CLUSTER = 4;
    private static final byte TRANSACTIONAL_ID = 5;

    private static final byte MATCH = 2;
    private static final byte LITERAL = 3;
    private static final byte PREFIXED = 4;

    private static final ResourcePattern THE_CLUSTER = new ResourcePattern(CLUSTER, "kafka-cluster", LITERAL);

    static ResourcePattern of(Grant.@Nullable Resource resource) {
        if (resource == null) {
            return THE_CLUSTER;
        }
        String pattern = resource.pattern();
        boolean isPrefix = pattern.endsWith(WILDCARD) && !pattern.equals(WILDCARD);
        String stored = isPrefix ? pattern.substring(0, pattern.length() - 1) : pattern;
        byte patternType = isPrefix ? PREFIXED : LITERAL;
        return switch (resource.kind()) {
            case TOPIC -> new ResourcePattern(TOPIC, NameEscaping.unescape(stored), patternType);
            // A star in a group's name stays escaped, because it would read as the wildcard.
            case GROUP ->
                new ResourcePattern(GROUP, stored.equals("%2A") ? stored : NameEscaping.groupId(stored), patternType);
            case TRANSACTION -> new ResourcePattern(TRANSACTIONAL_ID, stored, patternType);
            case MQTT -> throw new IllegalArgumentException(resource + " has no ACL");
        };
    }

    /** Returns null for the cluster. Throws {@link AdminRejection} if no grant covers exactly these resources. */
    Grant.@Nullable Resource toResource() {
        if (equals(THE_CLUSTER)) {
            return null;
        }
        Grant.Kind kind = switch (type) {
            case TOPIC -> Grant.Kind.TOPIC;
            case GROUP -> Grant.Kind.GROUP;
            case TRANSACTIONAL_ID -> Grant.Kind.TRANSACTION;
            default ->
                throw invalid(
                        "resource", name + " of type " + type, "a topic, a group, a transactional id or kafka-cluster");
        };
        if (patternType != LITERAL && patternType != PREFIXED) {
            throw invalid("pattern type", patternType, "LITERAL or PREFIXED");
        } else if (patternType == LITERAL && name.equals(WILDCARD)) {
            return new Grant.Resource(kind, WILDCARD);
        } else if (name.isEmpty() || name.contains(WILDCARD) || (kind.isEscaped() && name.contains("%"))) {
            throw invalid(
                    "resource name",
                    "'" + name + "'",
                    "a name without * and %, which would match other names in a grant");
        }
        String stored = switch (kind) {
            case TOPIC -> NameEscaping.escape(name);
            case GROUP -> NameEscaping.escapeGroup(name);
            default -> name;
        };
        return new Grant.Resource(kind, patternType == PREFIXED ? stored + WILDCARD : stored);
    }

    boolean matches(DescribeAclsApi.Request filter) {
        String wanted = filter.resourceNameFilter();
        if (!matches(filter.resourceTypeFilter(), type)) {
            return false;
        } else if (filter.patternTypeFilter() != MATCH) {
            return matches(filter.patternTypeFilter(), patternType) && (wanted == null || wanted.equals(name));
        }
        return wanted == null
                || (patternType == PREFIXED ? wanted.startsWith(name) : wanted.equals(name) || name.equals(WILDCARD));
    }

    static boolean matches(byte filter, byte code) {
        return filter == ANY || filter == code;
    }

    static AdminRejection invalid(String field, Object value, String expected) {
        return new AdminRejection(KafkaError.INVALID_REQUEST, field + ": " + value + " (expected: " + expected + ")");
    }
}
