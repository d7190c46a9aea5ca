package io.ternmq.admin;

import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What Kafka's access control list for one resource allows or denies one user.
 *
 * @param resource null for the cluster
 */
public record Acl(Grant.@Nullable Resource resource, Set<AclOperation> operations) {
    public Acl(Grant.@Nullable Resource resource, Set<AclOperation> operations) {
        this.resource = resource;
        this.operations = operations.isEmpty() ? Set.of() : Collections.unmodifiableSet(EnumSet.copyOf(operations));
    }

    @Override
    public String toString() {
        return operations + " on " + (resource == null ? "the cluster" : resource);
    }
}
