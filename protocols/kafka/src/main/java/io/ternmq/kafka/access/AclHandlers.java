package io.ternmq.kafka.access;

import static io.ternmq.kafka.access.ResourcePattern.WILDCARD;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.ternmq.admin.AccountAdmin;
import io.ternmq.admin.Acl;
import io.ternmq.admin.AclOperation;
import io.ternmq.kafka.access.AccountRunner.Outcome;
import io.ternmq.kafka.access.AclEntry.Target;
import io.ternmq.kafka.admin.AdminRejection;
import io.ternmq.kafka.admin.PartRunner;
import io.ternmq.kafka.api.CreateAclsApi;
import io.ternmq.kafka.api.DeleteAclsApi;
import io.ternmq.kafka.api.DescribeAclsApi;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.connection.KafkaExchange;
import io.ternmq.protocol.access.Authenticator;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/** Lists, creates and deletes ACLs. A request's entries for one user and resource change together. Thread-safe. */
final class AclHandlers {
    /** The entries that one request may delete. */
    private static final int DELETIONS_MAX = 10_000;

    private final AccountRunner runner;
    private final Authenticator authenticator;

    AclHandlers(AccountRunner runner, Authenticator authenticator) {
        this.runner = runner;
        this.authenticator = authenticator;
    }

    void describe(DescribeAclsApi.Request filter, KafkaExchange<DescribeAclsApi.Response> exchange) {
        runner.read(
                exchange,
                accounts -> resources(matching(entries(accounts), filter)),
                found -> exchange.respond(new DescribeAclsApi.Response(
                        0, found.error(), found.message(), requireNonNullElse(found.value(), List.of()))));
    }

    private static List<DescribeAclsApi.Resource> resources(List<AclEntry> entries) {
        Map<ResourcePattern, DescribeAclsApi.Resource> resources = new LinkedHashMap<>();
        for (AclEntry entry : entries) {
            DescribeAclsApi.Resource resource = resources.computeIfAbsent(
                    entry.pattern(),
                    on -> new DescribeAclsApi.Resource(on.type(), on.name(), on.patternType(), new ArrayList<>()));
            resource.acls()
                    .add(new DescribeAclsApi.Acl(
                            entry.principal(), WILDCARD, entry.operation().code(), entry.permissionType()));
        }
        return List.copyOf(resources.values());
    }

    void create(CreateAclsApi.Request request, KafkaExchange<CreateAclsApi.Response> exchange) {
        PartRunner.checkCount(request.creations());
        List<AclEntry> entries;
        try {
            requireLogins();
            entries = request.creations().stream().map(AclEntry::of).toList();
        } catch (AdminRejection rejection) {
            // All entries fail, because an ALLOW without the DENY next to it would allow more than was meant.
            var result = new CreateAclsApi.Result(rejection.error(), rejection.getMessage());
            exchange.respond(new CreateAclsApi.Response(
                    0, Collections.nCopies(request.creations().size(), result)));
            return;
        }
        change(
                exchange,
                entries,
                true,
                outcomes -> exchange.respond(new CreateAclsApi.Response(
                        0,
                        entries.stream()
                                .map(outcomes)
                                .map(outcome -> new CreateAclsApi.Result(outcome.error(), outcome.message()))
                                .toList())));
    }

    void delete(DeleteAclsApi.Request request, KafkaExchange<DeleteAclsApi.Response> exchange) {
        PartRunner.checkCount(request.filters());
        runner.read(exchange, accounts -> deletions(entries(accounts), request.filters()), found -> {
            List<List<AclEntry>> matches = found.value();
            if (matches == null) {
                var result = new DeleteAclsApi.FilterResult(found.error(), found.message(), List.of());
                exchange.respond(new DeleteAclsApi.Response(
                        0, Collections.nCopies(request.filters().size(), result)));
                return;
            }
            change(
                    exchange,
                    matches.stream().flatMap(List::stream).toList(),
                    false,
                    outcomes -> exchange.respond(new DeleteAclsApi.Response(
                            0,
                            matches.stream()
                                    .map(entries -> deleted(entries, outcomes))
                                    .toList())));
        });
    }

    private static List<List<AclEntry>> deletions(List<AclEntry> all, List<DescribeAclsApi.Request> filters) {
        List<List<AclEntry>> matches = new ArrayList<>();
        int count = 0;
        for (DescribeAclsApi.Request filter : filters) {
            List<AclEntry> entries = matching(all, filter);
            count += entries.size();
            if (count > DELETIONS_MAX) {
                throw ResourcePattern.invalid("ACLs to delete", count + " or more", "at most " + DELETIONS_MAX);
            }
            matches.add(entries);
        }
        return matches;
    }

    /** An entry's failure is also its filter's, because Terraform's provider checks only the latter. */
    private static DeleteAclsApi.FilterResult deleted(
            List<AclEntry> entries, Function<AclEntry, Outcome<Acl>> outcomes) {
        List<DeleteAclsApi.Match> matches = new ArrayList<>();
        Outcome<Acl> overall = new Outcome<>(KafkaError.NONE, null, null);
        for (AclEntry entry : entries) {
            Outcome<Acl> outcome = outcomes.apply(entry);
            ResourcePattern on = entry.pattern();
            matches.add(new DeleteAclsApi.Match(
                    outcome.error(),
                    outcome.message(),
                    on.type(),
                    on.name(),
                    on.patternType(),
                    entry.principal(),
                    WILDCARD,
                    entry.operation().code(),
                    entry.permissionType()));
            if (outcome.error() != KafkaError.NONE) {
                overall = outcome;
            }
        }
        return new DeleteAclsApi.FilterResult(overall.error(), overall.message(), matches);
    }

    private void change(
            KafkaExchange<?> exchange,
            List<AclEntry> entries,
            boolean isAdded,
            Consumer<Function<AclEntry, Outcome<Acl>>> completion) {
        Map<Target, Set<AclOperation>> operations = new LinkedHashMap<>();
        for (AclEntry entry : entries) {
            operations.computeIfAbsent(entry.target(), first -> new HashSet<>()).add(entry.operation());
        }
        BiFunction<AccountAdmin, Target, Acl> work = (accounts, target) ->
                apply(accounts, target, new Acl(target.resource(), requireNonNull(operations.get(target))), isAdded);
        // Rights are taken away first. If that fails, none are given, because they were meant to go together.
        List<Target> narrowing = operations.keySet().stream()
                .filter(target -> target.isDenied() == isAdded)
                .toList();
        List<Target> widening = operations.keySet().stream()
                .filter(target -> target.isDenied() != isAdded)
                .toList();
        runner.run(exchange, narrowing, KafkaError.INVALID_REQUEST, work, first -> {
            Optional<Outcome<Acl>> failure = first.values().stream()
                    .filter(outcome -> outcome.error() != KafkaError.NONE)
                    .findFirst();
            if (failure.isPresent()) {
                completion.accept(entry -> first.getOrDefault(entry.target(), failure.get()));
                return;
            }
            runner.run(
                    exchange,
                    widening,
                    KafkaError.INVALID_REQUEST,
                    work,
                    second -> completion.accept(
                            entry -> requireNonNull(first.getOrDefault(entry.target(), second.get(entry.target())))));
        });
    }

    private static Acl apply(AccountAdmin accounts, Target target, Acl acl, boolean isAdded) {
        if (target.isDenied() && isAdded) {
            accounts.addDenial(target.user(), acl);
        } else if (target.isDenied()) {
            accounts.removeDenial(target.user(), acl);
        } else if (isAdded) {
            accounts.addAcl(target.user(), acl);
        } else {
            accounts.removeAcl(target.user(), acl);
        }
        return acl;
    }

    private List<AclEntry> entries(AccountAdmin accounts) {
        requireLogins();
        return accounts.acls().stream().flatMap(AclEntry::of).toList();
    }

    private static List<AclEntry> matching(List<AclEntry> entries, DescribeAclsApi.Request filter) {
        if (filter.resourceTypeFilter() <= 0
                || filter.patternTypeFilter() <= 0
                || filter.operation() <= 0
                || filter.permissionType() <= 0) {
            throw ResourcePattern.invalid("filter", filter, "no UNKNOWN type or operation");
        }
        return entries.stream().filter(entry -> entry.matches(filter)).toList();
    }

    /** Tools such as MirrorMaker skip ACLs after this error. */
    private void requireLogins() {
        if (!authenticator.isRequired()) {
            throw new AdminRejection(
                    KafkaError.SECURITY_DISABLED,
                    "this server requires no logins; create an administrator with 'tern user create'");
        }
    }
}
