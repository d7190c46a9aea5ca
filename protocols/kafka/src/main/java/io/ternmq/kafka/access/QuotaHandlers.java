package io.ternmq.kafka.access;

import io.ternmq.admin.AccountAdmin;
import io.ternmq.admin.Quota;
import io.ternmq.admin.QuotaView;
import io.ternmq.kafka.admin.AdminRejection;
import io.ternmq.kafka.api.AlterClientQuotasApi;
import io.ternmq.kafka.api.DescribeClientQuotasApi;
import io.ternmq.kafka.api.DescribeClientQuotasApi.Component;
import io.ternmq.kafka.api.DescribeClientQuotasApi.Entity;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.connection.KafkaExchange;
import io.ternmq.protocol.access.Principal;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** Lists and changes the quotas of users, and the default one. Client ids and addresses have none. Thread-safe. */
final class QuotaHandlers {
    private static final String USER = "user";
    private static final Set<String> ENTITY_TYPES = Set.of(USER, "client-id", "ip");

    // How a filter matches an entity's name.
    private static final byte EXACT = 0;
    private static final byte DEFAULT = 1;
    private static final byte ANY = 2;

    /** What Kafka's tools set to exempt a user from the default quota. */
    private static final double UNLIMITED = Long.MAX_VALUE;

    private final AccountRunner runner;

    QuotaHandlers(AccountRunner runner) {
        this.runner = runner;
    }

    private static String key(Quota.Kind kind) {
        return switch (kind) {
            case BYTES_IN -> "producer_byte_rate";
            case BYTES_OUT -> "consumer_byte_rate";
            case CONNECTIONS -> "connections";
            case PARTITIONS -> "partitions";
            case STORED_BYTES -> "stored_bytes";
        };
    }

    void describe(DescribeClientQuotasApi.Request request, KafkaExchange<DescribeClientQuotasApi.Response> exchange) {
        runner.read(
                exchange,
                accounts -> described(accounts, request),
                found -> exchange.respond(
                        new DescribeClientQuotasApi.Response(0, found.error(), found.message(), found.value())));
    }

    private static List<DescribeClientQuotasApi.Quota> described(
            AccountAdmin accounts, DescribeClientQuotasApi.Request request) {
        request.components().forEach(QuotaHandlers::check);
        if (request.strict() && request.components().isEmpty()) {
            return List.of();
        }
        return accounts.quotas().stream()
                .filter(view -> !view.own().equals(Quota.NONE))
                .filter(view -> request.components().stream().allMatch(filter -> matches(filter, view.user())))
                .map(QuotaHandlers::described)
                .toList();
    }

    private static void check(Component filter) {
        if (!ENTITY_TYPES.contains(filter.entityType())) {
            throw invalid("entity type: " + filter.entityType() + " (expected: user, client-id or ip)");
        }
        if (filter.matchType() < EXACT
                || filter.matchType() > ANY
                || (filter.matchType() == EXACT) == (filter.match() == null)) {
            throw invalid("match type: " + filter.matchType() + " (expected: 0 with a name, or 1 or 2 without one)");
        }
    }

    private static boolean matches(Component filter, String user) {
        boolean isDefault = user.equals(Quota.DEFAULT_USER);
        return filter.entityType().equals(USER)
                && (filter.matchType() == ANY
                        || (isDefault ? filter.matchType() == DEFAULT : user.equals(filter.match())));
    }

    private static DescribeClientQuotasApi.Quota described(QuotaView view) {
        List<DescribeClientQuotasApi.Value> values = new ArrayList<>();
        for (Quota.Kind kind : Quota.Kind.values()) {
            Long limit = view.own().get(kind);
            if (limit != null) {
                values.add(new DescribeClientQuotasApi.Value(key(kind), limit == 0 ? UNLIMITED : limit.doubleValue()));
            }
        }
        String name = view.user().equals(Quota.DEFAULT_USER) ? null : view.user();
        return new DescribeClientQuotasApi.Quota(List.of(new Entity(USER, name)), values);
    }

    void alter(AlterClientQuotasApi.Request request, KafkaExchange<AlterClientQuotasApi.Response> exchange) {
        Principal caller = exchange.connection().principal();
        runner.run(
                exchange,
                request.entries(),
                KafkaError.INVALID_REQUEST,
                (accounts, entry) -> {
                    caller.requireAdmin();
                    alter(accounts, entry, request.validateOnly());
                    return entry;
                },
                outcomes -> {
                    List<AlterClientQuotasApi.Result> results = new ArrayList<>();
                    outcomes.forEach((entry, outcome) -> results.add(
                            new AlterClientQuotasApi.Result(outcome.error(), outcome.message(), entry.entity())));
                    exchange.respond(new AlterClientQuotasApi.Response(0, results));
                });
    }

    private static void alter(AccountAdmin accounts, AlterClientQuotasApi.Entry entry, boolean validateOnly) {
        String user = user(entry.entity());
        Map<Quota.Kind, Long> limits = new EnumMap<>(Quota.Kind.class);
        List<Quota.Kind> removed = new ArrayList<>();
        for (AlterClientQuotasApi.Operation operation : entry.ops()) {
            Quota.Kind kind = Stream.of(Quota.Kind.values())
                    .filter(each -> key(each).equals(operation.key()))
                    .findAny()
                    .orElse(null);
            if (kind == null) {
                // Tools remove every key that their configuration leaves out, and an unknown one is never set.
                if (!operation.remove()) {
                    throw invalid("quota: " + operation.key() + " (expected: one of "
                            + Stream.of(Quota.Kind.values())
                                    .map(QuotaHandlers::key)
                                    .toList() + ")");
                }
            } else if (limits.containsKey(kind) || removed.contains(kind)) {
                throw invalid("quota: " + operation.key() + " twice (expected: each key once)");
            } else if (operation.remove()) {
                removed.add(kind);
            } else {
                limits.put(kind, limit(operation));
            }
        }
        if (!validateOnly) {
            var _ = accounts.changeQuota(user, Quota.of(limits::get), removed, true);
        }
    }

    private static String user(List<Entity> entity) {
        if (entity.size() != 1 || !entity.get(0).entityType().equals(USER)) {
            throw invalid("entity: " + entity.stream().map(Entity::entityType).toList()
                    + " (expected: only a user or the default user)");
        }
        String name = entity.get(0).entityName();
        if (Quota.DEFAULT_USER.equals(name)) {
            throw invalid("user: " + name + " (expected: a user's name, or the default entity)");
        }
        return Objects.requireNonNullElse(name, Quota.DEFAULT_USER);
    }

    private static long limit(AlterClientQuotasApi.Operation operation) {
        double value = operation.value();
        if (!(value >= 1) || value != Math.rint(value)) {
            throw invalid(operation.key() + ": " + value + " (expected: a whole number, 1 or more)");
        }
        return value > Quota.LIMIT_MAX ? 0 : (long) value;
    }

    private static AdminRejection invalid(String detail) {
        return new AdminRejection(KafkaError.INVALID_REQUEST, detail);
    }
}
