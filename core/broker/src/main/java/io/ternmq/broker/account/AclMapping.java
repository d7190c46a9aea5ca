package io.ternmq.broker.account;

import static io.ternmq.admin.AclOperation.ALL;
import static io.ternmq.admin.AclOperation.ALTER;
import static io.ternmq.admin.AclOperation.ALTER_CONFIGS;
import static io.ternmq.admin.AclOperation.CREATE;
import static io.ternmq.admin.AclOperation.DELETE;
import static io.ternmq.admin.AclOperation.DESCRIBE;
import static io.ternmq.admin.AclOperation.DESCRIBE_CONFIGS;
import static io.ternmq.admin.AclOperation.IDEMPOTENT_WRITE;
import static io.ternmq.admin.AclOperation.READ;
import static io.ternmq.admin.AclOperation.WRITE;

import io.ternmq.admin.Acl;
import io.ternmq.admin.AclOperation;
import io.ternmq.admin.Grant;
import io.ternmq.admin.NameEscaping;
import io.ternmq.admin.Right;
import io.ternmq.admin.Role;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Translates between grants and Kafka's ACLs. Several sets of operations give the same grant, and tools expect to read
 * back what they wrote, so an account keeps that set until the grant is changed in another way.
 */
public final class AclMapping {
    private AclMapping() {}

    public static List<Acl> aclsOf(Account account) {
        Map<Grant.@Nullable Resource, Acl> acls = new LinkedHashMap<>();
        for (Grant grant : account.grants()) {
            if (grant.kind() != Grant.Kind.MQTT) {
                Acl earlier = acls.get(grant.resource());
                Set<AclOperation> operations = new HashSet<>(earlier == null ? Set.of() : earlier.operations());
                grant.rights().forEach(right -> operations.addAll(operations(grant.kind(), right)));
                acls.put(grant.resource(), new Acl(grant.resource(), operations));
            }
        }
        account.acls().forEach(acl -> acls.put(acl.resource(), acl));
        return List.copyOf(acls.values());
    }

    /** Returns what the ACLs allow or deny although no grant says so, such as {@code topic:orders=delete}. */
    public static List<String> rightsBeyondGrants(Account account) {
        Stream<String> allowed = account.acls().stream()
                .filter(AclMapping::exceedsGrant)
                .map(acl -> label(acl.resource(), Set.of(acl.resource() == null ? DESCRIBE : DELETE)));
        Stream<String> denied =
                account.denials().stream().map(acl -> "deny:" + label(acl.resource(), acl.operations()));
        return Stream.concat(allowed, denied).toList();
    }

    private static String label(Grant.@Nullable Resource resource, Set<AclOperation> operations) {
        return (resource == null ? "cluster" : NameEscaping.unescape(resource.toString()))
                + operations.stream()
                        .map(operation -> operation.name().toLowerCase(Locale.ROOT))
                        .collect(Collectors.joining(",", "=", ""));
    }

    private static boolean exceedsGrant(Acl acl) {
        Grant.Resource resource = acl.resource();
        return resource == null
                ? acl.operations().contains(DESCRIBE)
                : acl.operations().contains(DELETE)
                        && !rights(resource.kind(), acl).contains(Right.MANAGE);
    }

    /** Replaces the grants, and forgets the ACLs of those that change. A grant that only grows keeps its DELETE. */
    static Account withGrants(Account account, List<Grant> grants) {
        List<Acl> kept = new ArrayList<>();
        for (Acl acl : account.acls()) {
            List<Grant> before = on(acl.resource(), account.grants());
            List<Grant> after = on(acl.resource(), grants);
            if (after.equals(before)) {
                kept.add(acl);
            } else if (exceedsGrant(acl)
                    && after.size() == 1
                    && before.stream().allMatch(old -> after.get(0).rights().containsAll(old.rights()))) {
                Set<AclOperation> operations = new HashSet<>(acl.operations());
                after.get(0)
                        .rights()
                        .forEach(right ->
                                operations.addAll(operations(after.get(0).kind(), right)));
                kept.add(new Acl(acl.resource(), operations));
            }
        }
        return account.withGrants(grants, kept);
    }

    private static List<Grant> on(Grant.@Nullable Resource resource, List<Grant> grants) {
        return grants.stream()
                .filter(grant -> grant.resource().equals(resource))
                .toList();
    }

    /** Adds or removes operations. Throws {@link RejectedException} if no grant equals the result. */
    static Account changed(Account account, Acl change, boolean isAdded) {
        Grant.Resource resource = change.resource();
        Predicate<Acl> isSame = acl -> Objects.equals(acl.resource(), resource);
        Set<AclOperation> operations = EnumSet.noneOf(AclOperation.class);
        aclsOf(account).stream().filter(isSame).forEach(acl -> operations.addAll(acl.operations()));
        if (!(isAdded ? operations.addAll(change.operations()) : operations.removeAll(change.operations()))) {
            return account;
        }
        List<Acl> acls = new ArrayList<>(account.acls());
        acls.removeIf(isSame);
        List<Grant> grants = new ArrayList<>(account.grants());
        grants.removeAll(on(resource, grants));
        if (!operations.isEmpty()) {
            var acl = new Acl(resource, operations);
            acls.add(acl);
            if (resource != null) {
                grants.add(new Grant(resource.kind(), resource.pattern(), rights(resource.kind(), acl)));
            } else if (!Set.of(DESCRIBE, IDEMPOTENT_WRITE).containsAll(operations)) {
                throw rejected(
                        acl,
                        "DESCRIBE or IDEMPOTENT_WRITE; for other rights on the cluster, use 'tern user set --role'");
            }
        }
        if (grants.size() > Account.GRANTS_MAX) {
            throw rejected(change, "at most " + Account.GRANTS_MAX + " resources for a user; use prefixes");
        }
        return account.withGrants(grants, acls);
    }

    /** Adds or removes denied operations. Throws {@link RejectedException} for a rule that would have no effect. */
    static Account changedDenials(Account account, Acl change, boolean isAdded) {
        Grant.Resource resource = change.resource();
        if (isAdded && account.role() != Role.APPLICATION) {
            throw rejected(
                    change,
                    "a user with the role application, because the role "
                            + account.role().label() + " of " + account.name() + " wins over DENY rules");
        } else if (resource != null && !applicable(resource.kind()).containsAll(change.operations())) {
            throw rejected(change, "some of " + applicable(resource.kind()));
        }
        Predicate<Acl> isSame = acl -> Objects.equals(acl.resource(), resource);
        Set<AclOperation> operations = EnumSet.noneOf(AclOperation.class);
        account.denials().stream().filter(isSame).forEach(acl -> operations.addAll(acl.operations()));
        if (isAdded) {
            operations.addAll(change.operations());
        } else {
            operations.removeAll(change.operations());
        }
        List<Acl> denials = new ArrayList<>(account.denials());
        denials.removeIf(isSame);
        if (!operations.isEmpty()) {
            denials.add(new Acl(resource, operations));
        }
        if (denials.size() > Account.GRANTS_MAX) {
            throw rejected(change, "at most " + Account.GRANTS_MAX + " denied resources for a user; use prefixes");
        }
        return account.withDenials(denials);
    }

    private static Set<Right> rights(Grant.Kind kind, Acl acl) {
        Set<AclOperation> applicable = applicable(kind);
        if (!applicable.containsAll(acl.operations())) {
            throw rejected(acl, "some of " + applicable);
        }
        Set<AclOperation> allowed = acl.operations().contains(ALL) ? applicable : acl.operations();
        Set<Right> rights = EnumSet.of(Right.SEND, Right.RECEIVE, Right.MANAGE, Right.CREATE);
        rights.removeIf(right -> !allowed.containsAll(operations(kind, right)));
        if (rights.contains(Right.MANAGE)) {
            rights.remove(Right.CREATE);
        } else if (!Collections.disjoint(allowed, Set.of(ALTER, ALTER_CONFIGS))) {
            throw rejected(
                    acl,
                    "ALL, or " + operations(kind, Right.MANAGE)
                            + " added or removed in one request, because they are one right, manage");
        }
        return rights.isEmpty() ? Set.of(Right.VIEW) : rights;
    }

    private static Set<AclOperation> operations(Grant.Kind kind, Right right) {
        return switch (right) {
            case SEND -> EnumSet.of(WRITE);
            case RECEIVE -> EnumSet.of(READ);
            case CREATE -> EnumSet.of(CREATE);
            case VIEW -> EnumSet.of(DESCRIBE);
            case MANAGE ->
                kind == Grant.Kind.TOPIC
                        ? EnumSet.of(CREATE, DELETE, ALTER, ALTER_CONFIGS)
                        : EnumSet.of(DELETE, ALTER_CONFIGS);
        };
    }

    private static Set<AclOperation> applicable(Grant.Kind kind) {
        return switch (kind) {
            case TOPIC ->
                EnumSet.of(ALL, READ, WRITE, CREATE, DELETE, ALTER, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS);
            case GROUP -> EnumSet.of(ALL, READ, DELETE, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS);
            case TRANSACTION -> EnumSet.of(ALL, WRITE, DESCRIBE);
            case MQTT -> Set.of();
        };
    }

    private static RejectedException rejected(Acl acl, String expected) {
        return new RejectedException(ErrorCode.ILLEGAL, "ACL: " + acl + " (expected: " + expected + ")");
    }
}
