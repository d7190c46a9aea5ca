package io.ternmq.web.database;

import io.ternmq.admin.AccountAdmin;
import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.AdminCall;
import io.ternmq.admin.Capability;
import io.ternmq.admin.DefinitionAdmin;
import io.ternmq.admin.DefinitionAdmin.Claim;
import io.ternmq.admin.DefinitionAdmin.Kind;
import io.ternmq.admin.ForwardingAdmin;
import io.ternmq.admin.HistoryMetric;
import io.ternmq.admin.MetricsSnapshot;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.common.SingleShardAdmin;
import io.ternmq.alert.Alerts;
import io.ternmq.node.account.DatabaseAccounts;
import io.ternmq.node.admin.AdminCaller;
import io.ternmq.node.admin.AdminGuard;
import io.ternmq.node.admin.RecordDecoder;
import io.ternmq.node.admin.history.History;
import io.ternmq.node.admin.local.AuditReader;
import io.ternmq.node.admin.local.DefinitionsWithAlerts;
import io.ternmq.protocol.access.Principal;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The admin interface of a database queue for one caller: the engine's admin plus users, alerts and the audit log. */
final class DatabaseCallerAdmin extends SingleShardAdmin {

    private static final Map<String, Kind> DELETIONS = Map.of(
            "accounts.delete",
            Kind.USER,
            "alerts.deleteRule",
            Kind.ALERT_RULE,
            "alerts.deleteChannel",
            Kind.ALERT_CHANNEL);

    private final Services services;
    private final ServerAdmin database;
    private final AdminCaller caller;
    private final @Nullable RecordDecoder decoder;

    /** @param history null if none is recorded */
    record Services(
            DatabaseSettings settings,
            DatabaseAccounts accounts,
            Alerts alerts,
            DatabaseAudit audit,
            Supplier<List<MetricsSnapshot.Family>> processMetrics,
            @Nullable History history) {}

    DatabaseCallerAdmin(Services services, ServerAdmin database, AdminCaller caller, @Nullable RecordDecoder decoder) {
        super(database.shards().get(0));
        this.services = services;
        this.database = database;
        this.caller = caller;
        this.decoder = decoder;
    }

    @Override
    protected @Nullable Object invoke(AdminCall call) {
        if (RecordDecoder.handles(call)) {
            return RecordDecoder.invoke(decoder, caller.principal(), call);
        }
        return AdminGuard.invoke(
                caller,
                call,
                as(caller.principal()),
                as(Principal.OWNER),
                null,
                services.accounts.limits(),
                () -> null,
                services.audit::append);
    }

    private AdminAreas as(Principal principal) {
        return new ForwardingAdmin() {
            @Override
            protected @Nullable Object invoke(AdminCall allowed) {
                return execute(principal, allowed);
            }
        };
    }

    private @Nullable Object execute(Principal principal, AdminCall call) {
        if (call.operation().name().equals("monitor.metrics")) {
            principal.requireMonitor();
            return database.monitor().metrics().stream()
                    .map(each -> new MetricsSnapshot(
                            each.broker(), each.process(), each.families(), services.processMetrics.get()))
                    .toList();
        }
        if (call.operation().name().equals("monitor.history") && services.history != null) {
            List<?> arguments = List.copyOf(call.arguments());
            return services.history.points(
                    (HistoryMetric) arguments.get(0),
                    new History.Subject((String) arguments.get(1), (String) arguments.get(2)),
                    (Duration) arguments.get(3));
        }
        return switch (call.operation().area().getName()) {
            case "accounts" -> endingOwnership(call, currentAccounts());
            case "alerts" -> endingOwnership(call, currentAlerts());
            case "audit" -> call.applyToArea(new AuditReader(database.messages()));
            case "definitions" -> call.applyToArea(new DefinitionsWithAlerts(database.definitions(), currentAlerts()));
            default -> GrantChecks.invoke(principal, call, database);
        };
    }

    /** The database ends the ownership of what it deletes itself, but knows neither users nor alerts. */
    private @Nullable Object endingOwnership(AdminCall call, Object area) {
        Object result = call.applyToArea(area);
        Kind kind = DELETIONS.get(call.operation().name());
        if (kind != null) {
            DefinitionAdmin definitions = database.definitions();
            definitions.own(
                    null,
                    definitions.owners().stream()
                            .filter(each -> each.kind() == kind
                                    && each.name().equals(call.arguments().getFirst()))
                            .map(each -> new Claim(kind, each.name(), each.owner()))
                            .toList());
        }
        return result;
    }

    private AccountAdmin currentAccounts() {
        services.settings.refresh();
        return services.accounts.admin(caller.principal());
    }

    private Alerts currentAlerts() {
        services.settings.refresh();
        services.alerts.reload(false);
        return services.alerts;
    }

    @Override
    public Set<Capability> capabilities() {
        Set<Capability> all = EnumSet.of(Capability.ACCOUNTS, Capability.ALERTS, Capability.AUDIT);
        all.addAll(database.capabilities());
        if (services.history != null) {
            all.add(Capability.HISTORY);
        }
        if (decoder != null) {
            all.add(Capability.SCHEMAS);
        }
        return all;
    }
}
