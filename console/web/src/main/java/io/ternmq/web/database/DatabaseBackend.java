package io.ternmq.web.database;

import io.ternmq.TernMQException;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.AlertMetric;
import io.ternmq.admin.AuditAdmin;
import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.Merges;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.problem.LimitRules;
import io.ternmq.admin.problem.Limits;
import io.ternmq.admin.problem.ProblemList;
import io.ternmq.admin.problem.ServiceRules;
import io.ternmq.alert.Alerts;
import io.ternmq.engine.DaemonThreads;
import io.ternmq.engine.Engine;
import io.ternmq.http.HttpBackend;
import io.ternmq.http.auth.ServerToken;
import io.ternmq.http.metrics.ProcessMetrics;
import io.ternmq.jdbc.JdbcEngine;
import io.ternmq.jdbc.state.SharedState;
import io.ternmq.node.account.DatabaseAccounts;
import io.ternmq.node.admin.AdminCaller;
import io.ternmq.node.admin.AdminEntry;
import io.ternmq.node.admin.AdminGuard;
import io.ternmq.node.admin.AdminLane;
import io.ternmq.node.admin.AdminThreads;
import io.ternmq.node.admin.AuditRequest;
import io.ternmq.node.admin.RecordDecoder;
import io.ternmq.node.admin.history.History;
import io.ternmq.protocol.access.AccessMode;
import io.ternmq.protocol.access.IdentityProvider;
import io.ternmq.protocol.access.PasswordHashing;
import io.ternmq.protocol.access.SecretKeys;
import io.ternmq.protocol.attribute.TopicRetention;
import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.protocol.limit.MemoryBudget;
import io.ternmq.protocol.request.RejectedException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The HTTP server's backend for a queue in a database. Several servers may use the same tables. All of them evaluate
 * the alert rules, but only the holder of a lease sends notifications. Thread-safe.
 */
public final class DatabaseBackend implements AdminEntry, AutoCloseable {

    /** The longest time until this server sees a user change or a message settlement made on another server. */
    private static final long REFRESH_MS = 250;

    /** The server reports that it is not ready after this long without contact with the database. */
    private static final long STALE_MS_MAX = 10_000;

    private static final String ALERT_LEASE = "alerts";
    private static final Duration ALERT_LEASE_TIME = Duration.ofMillis(4 * Alerts.EVERY_MS);
    private static final Logger LOG = LoggerFactory.getLogger(DatabaseBackend.class);

    private final Engine engine;
    private final SharedState state;
    private final EpochClock clock;
    private final String sessionSecret;
    private final DatabaseCallerAdmin.Services services;
    private final DatabaseMessaging messaging;
    private final HttpMembers members;
    private final MemoryAccount memory;
    private final AdminThreads threads;

    /** For health and metrics, because requests for the history take all other threads while its disk hangs. */
    private final AdminThreads monitoringThreads;

    private final List<Limits> limits;
    private final ScheduledThreadPoolExecutor timer =
            new ScheduledThreadPoolExecutor(4, DaemonThreads.named("tern-store"));
    private final ProblemList problems;
    private final Supplier<List<HealthProblem>> ownProblems = this::ownProblems;
    private volatile long refreshedMs;
    private volatile boolean notifies;
    private volatile @Nullable RecordDecoder decoder;

    /**
     * @param name the server's name in notifications
     * @param directory a directory on the disk whose usage the metrics report
     * @param recordsHistory whether to sample the key metrics into that directory
     * @param audit how long audit entries are kept; null leaves that as it is
     */
    public record Options(
            String name,
            AccessMode access,
            SecretKeys keys,
            PasswordHashing hashing,
            MemoryBudget budget,
            Path directory,
            boolean recordsHistory,
            @Nullable TopicRetention audit) {}

    /**
     * Loads users and alerts. Does not close the engine.
     *
     * @throws RuntimeException if the database is unreachable, or its schema is outdated
     */
    public DatabaseBackend(JdbcEngine engine, Options options) {
        this.engine = engine;
        this.state = engine.state();
        this.clock = engine.clock()::millis;
        var leaseTexts = new SignedLeases(sharedSecret(state, "lease-key"));
        this.sessionSecret = sharedSecret(state, "session-key");
        var settings = new DatabaseSettings(state, clock);
        settings.refresh();
        this.refreshedMs = clock.time();
        var accounts = new DatabaseAccounts(settings, options.access, options.keys, options.hashing, clock);
        History history = options.recordsHistory ? new History(clock, options.directory.resolve("history")) : null;
        this.memory = options.budget.openForNode(clock);
        this.threads = new AdminThreads("tern-admin", memory.limits());
        this.monitoringThreads = new AdminThreads("tern-admin-monitoring", memory.limits());
        this.limits = List.of(memory.limits(), accounts.limits());
        var processMetrics = new ProcessMetrics(options.directory);
        this.services = new DatabaseCallerAdmin.Services(
                settings,
                accounts,
                new Alerts(
                        options.name,
                        settings,
                        accounts.authentication(),
                        clock,
                        metric -> metric != AlertMetric.TRANSACTION_AGE,
                        memory.limits()),
                new DatabaseAudit(engine, options.audit),
                () -> Merges.concat(
                        processMetrics.get(), LimitRules.metrics(Merges.concat(limits, List.of(engine.limits())))),
                history);
        engine.serverAdmin()
                .auditJobsTo((action, subject, details) ->
                        services.audit().append(new AuditRequest(action, subject, AuditAdmin.SERVER, details)));
        this.members = new HttpMembers(engine, memory, clock);
        this.messaging = new DatabaseMessaging(engine, leaseTexts, members, settings, accounts.authentication());
        this.problems = engine.problems();
        problems.watch(ownProblems);
        if (history != null) {
            every(History.EVERY_MS, () -> history.sampleRates(engine.serverAdmin()));
        }
        every(REFRESH_MS, members::maintain);
        every(REFRESH_MS, this::refresh);
        every(Alerts.EVERY_MS, this::evaluateAlerts);
        every(
                AdminGuard.LOGIN_REPORT_MS,
                () -> AdminGuard.failedLogins(accounts.authentication()).forEach(services.audit()::append));
    }

    /** Also accepts the provider's tokens. */
    public void trust(IdentityProvider provider) {
        services.accounts().trust(provider);
    }

    /** Must be called before the first client connects. */
    public void decodeWith(RecordDecoder schemas) {
        decoder = schemas;
    }

    /** Returns a secret shared by all servers. The first server to ask for it generates and stores it. */
    private static String sharedSecret(SharedState state, String name) {
        return state.update("http", name, key -> key.or(() -> Optional.of(ServerToken.randomText())))
                .orElseThrow();
    }

    private void every(long pauseMs, Runnable task) {
        var _ = timer.scheduleWithFixedDelay(
                () -> {
                    try {
                        task.run();
                    } catch (RejectedException
                            | AdminException
                            | TernMQException unreachable) { // reported by the readiness and health checks
                        LOG.debug("A background task failed, retrying: {}", unreachable.getMessage());
                    } catch (RuntimeException failure) {
                        LOG.error("A background task failed, retrying", failure);
                    }
                },
                0, // no initial delay: the first run sets the baseline for counting new dead letters
                pauseMs,
                TimeUnit.MILLISECONDS);
    }

    private List<HealthProblem> ownProblems() {
        return Merges.concat(LimitRules.check(limits), ServiceRules.alerts(services.alerts()));
    }

    private void refresh() {
        services.settings().refresh();
        refreshedMs = clock.time();
    }

    /** Evaluates the alert rules now, in addition to the periodic evaluation. Blocks. */
    public synchronized void evaluateAlerts() {
        try {
            boolean holdsLease = state.acquire(ALERT_LEASE, ALERT_LEASE_TIME);
            refresh();
            services.alerts().reload(holdsLease && !notifies);
            notifies = holdsLease;
        } catch (RejectedException | TernMQException unreachable) {
            // The last lease holder keeps sending notifications, so that a database outage is reported too.
            LOG.warn("Failed to renew the lease for alerts: {}", unreachable.getMessage());
        }
        services.alerts().evaluate(as(AdminCaller.OWNER));
        if (notifies) {
            services.alerts().sendNotifications();
        }
    }

    public HttpBackend http() {
        return new HttpBackend(
                messaging, this, services.accounts().authentication(), memory, clock, clock, sessionSecret);
    }

    @Override
    public ServerAdmin as(AdminCaller caller) {
        return new DatabaseCallerAdmin(services, engine.serverAdmin(), caller, decoder);
    }

    @Override
    public <T> CompletableFuture<T> submit(AdminCaller caller, Function<ServerAdmin, T> request) {
        return submit(AdminLane.GENERAL, caller, request);
    }

    @Override
    public <T> CompletableFuture<T> submit(AdminLane lane, AdminCaller caller, Function<ServerAdmin, T> request) {
        return (lane == AdminLane.GENERAL ? threads : monitoringThreads).submit(() -> request.apply(as(caller)));
    }

    @Override
    public boolean isReady() {
        return clock.time() - refreshedMs < STALE_MS_MAX;
    }

    @Override
    public void close() {
        problems.unwatch(ownProblems);
        timer.shutdown();
        threads.close();
        monitoringThreads.close();
        messaging.close();
        services.alerts().close();
        memory.close();
        try {
            if (notifies && isReady()) {
                state.release(ALERT_LEASE);
            }
        } catch (TernMQException unreachable) {
            LOG.warn("Failed to release the lease for alerts; it expires by itself: {}", unreachable.getMessage());
        }
    }
}
