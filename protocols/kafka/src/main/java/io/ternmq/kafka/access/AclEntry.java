package io.ternmq.kafka.access;

import static io.ternmq.kafka.access.ResourcePattern.WILDCARD;
import static io.ternmq.kafka.access.ResourcePattern.invalid;

import io.ternmq.admin.AccountAdmin;
import io.ternmq.admin.AclOperation;
import io.ternmq.admin.Grant;
import io.ternmq.kafka.admin.AdminRejection;
import io.ternmq.kafka.api.CreateAclsApi;
import io.ternmq.kafka.api.DescribeAclsApi;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Allows or denies one user one operation, from any host. */
record AclEntry(Target target, ResourcePattern pattern, AclOperation operation) {
    private static final byte DENY = 2;
    private static final byte ALLOW = 3;
    private static final String USER = "User:";

    /** The entries with the same target make one grant, or one DENY rule. */
    record Target(String user, Grant.@Nullable Resource resource, boolean isDenied) {}

    static Stream<AclEntry> of(AccountAdmin.UserAcl stored) {
        var target = new Target(stored.user(), stored.acl().resource(), stored.isDenied());
        ResourcePattern pattern = ResourcePattern.of(target.resource());
        return stored.acl().operations().stream().map(operation -> new AclEntry(target, pattern, operation));
    }

    /** Throws {@link AdminRejection} for a rule that grants cannot express. */
    static AclEntry of(CreateAclsApi.Creation wanted) {
        String principal = wanted.principal();
        if (wanted.permissionType() != ALLOW && wanted.permissionType() != DENY) {
            throw invalid("permission type", wanted.permissionType(), "ALLOW or DENY");
        } else if (!wanted.host().equals(WILDCARD)) {
            throw invalid("host", wanted.host(), "*, because grants do not depend on the client's address");
        } else if (!principal.startsWith(USER) || principal.equals(USER + "ANONYMOUS")) {
            throw invalid("principal", principal, "User:NAME or User:*; every client must log in");
        }
        var pattern = new ResourcePattern(wanted.resourceType(), wanted.resourceName(), wanted.resourcePatternType());
        AclOperation operation = Stream.of(AclOperation.values())
                .filter(known -> known.code() == wanted.operation())
                .findFirst()
                .orElseThrow(
                        () -> invalid("operation", wanted.operation(), "one of " + List.of(AclOperation.values())));
        return new AclEntry(
                new Target(principal.substring(USER.length()), pattern.toResource(), wanted.permissionType() == DENY),
                pattern,
                operation);
    }

    String principal() {
        return USER + target.user();
    }

    byte permissionType() {
        return target.isDenied() ? DENY : ALLOW;
    }

    boolean matches(DescribeAclsApi.Request filter) {
        return pattern.matches(filter)
                && ResourcePattern.matches(filter.operation(), operation.code())
                && ResourcePattern.matches(filter.permissionType(), permissionType())
                && (filter.hostFilter() == null || filter.hostFilter().equals(WILDCARD))
                && (filter.principalFilter() == null || filter.principalFilter().equals(principal()));
    }
}
