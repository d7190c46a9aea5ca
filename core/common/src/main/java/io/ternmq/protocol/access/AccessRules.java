package io.ternmq.protocol.access;

import io.ternmq.admin.Acl;
import io.ternmq.admin.AclOperation;
import io.ternmq.admin.Grant;
import io.ternmq.admin.Right;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What one stored user allows and denies. A principal has its own rules, those for every user, and those of its groups
 * at an identity provider.
 *
 * @param acls Kafka's ALLOW rules, which some of the grants were made from
 * @param denials Kafka's DENY rules
 */
public record AccessRules(List<Grant> grants, List<Acl> acls, List<Acl> denials) {
    public static final AccessRules NONE = new AccessRules(List.of(), List.of(), List.of());

    public AccessRules {
        grants = List.copyOf(grants);
        acls = List.copyOf(acls);
        denials = List.copyOf(denials);
    }

    /** @param resource null for the cluster */
    boolean hasAcl(Grant.@Nullable Resource resource, AclOperation operation) {
        return acls.stream()
                .anyMatch(acl -> Objects.equals(acl.resource(), resource)
                        && acl.operations().contains(operation));
    }

    /** Returns whether one of these grants implies an operation. If it was made from ACLs, they must name it. */
    boolean implies(Grant grant, AclOperation operation) {
        return grant.rights().contains(Right.MANAGE)
                || acls.stream()
                        .filter(acl -> grant.resource().equals(acl.resource()))
                        .allMatch(acl -> acl.operations().contains(operation));
    }
}
