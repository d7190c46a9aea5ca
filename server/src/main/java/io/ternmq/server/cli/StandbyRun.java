package io.ternmq.server.cli;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.ternmq.OutcomeUnknownException;
import io.ternmq.UnavailableException;
import io.ternmq.backup.BackupStore;
import io.ternmq.backup.standby.Feed;
import io.ternmq.backup.standby.PendingFence;
import io.ternmq.backup.standby.Promotion;
import io.ternmq.backup.standby.Standby;
import io.ternmq.backup.standby.StandbyPhase;
import io.ternmq.backup.standby.StandbyStatus;
import io.ternmq.cli.client.CliConnection;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.ServerOptions;
import io.ternmq.cli.terminal.Fields;
import io.ternmq.client.json.JsonText;
import io.ternmq.server.oidc.OidcProvider;
import io.ternmq.server.oidc.OidcSettings;
import io.ternmq.server.settings.StandbyPlan;
import io.ternmq.server.wiring.StandbyPorts;
import io.ternmq.web.SecretKeyFile;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@code tern server --standby}, until a promotion hands the directory to an ordinary server. Not thread-safe. */
final class StandbyRun implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StandbyRun.class);
    private static final long STOP_POLL_MS = 50;
    private static final String SITE_TIMEOUT = "10s";

    private final StandbyPlan plan;
    private final CommandContext context;
    private final ExecutorService threads =
            Executors.newCachedThreadPool(new DefaultThreadFactory("tern-standby", true));
    private final StandbyControl control;
    private final CompletableFuture<Following> following = new CompletableFuture<>();
    private final CompletableFuture<Boolean> serving = new CompletableFuture<>();

    private @Nullable PendingFence pendingFence;

    private record Following(Standby standby, Supplier<StandbyStatus> status) {}

    StandbyRun(StandbyPlan plan, CommandContext context) throws IOException {
        this.plan = plan;
        this.context = context;
        this.control = StandbyControl.listen(plan.data(), threads, this::respond);
    }

    private Feed feed() {
        if (!plan.isSite()) {
            return Feed.ofStore(() -> BackupStore.of(plan.source(), context.clock()), plan.history(), context.clock());
        }
        ServerOptions site = ServerOptions.of(
                plan.source(), SITE_TIMEOUT, plan.credentials(), plan.trust().isEmpty() ? null : plan.trust());
        var address = new Feed.SiteAddress() {
            @Override
            public Feed.Connection open() {
                if (site.isHttp()) {
                    return new Feed.Connection(site.httpAdmin(context, site.timeout()), () -> {});
                }
                CliConnection connection = site.open(context);
                return new Feed.Connection(connection.serverAdmin(site.timeout()), connection::close);
            }

            @Override
            public boolean isUnreachable(Throwable failure) {
                return failure instanceof UnavailableException || failure instanceof OutcomeUnknownException;
            }
        };
        return Feed.ofSite(plan.source(), address, plan.node().backups().bytesPerSecond(), context.clock());
    }

    /** Returns whether the directory now holds a site that must be served; false if it was stopped first. */
    boolean follow(BooleanSupplier isStopped, boolean printsJson) throws IOException {
        Feed feed = feed();
        Standby standby = Standby.open(
                plan.data(),
                feed,
                new Standby.Surroundings(
                        plan.node().firstShard().storage(),
                        this::loadKey,
                        plan::requireServable,
                        threads,
                        context.clock(),
                        context.nanoClock()));
        if (standby != null) {
            // The provider's keys are in no backup, and the provider may be lost with the first site.
            OidcSettings oidc = plan.node().logins().oidc();
            try (standby;
                    var provider = oidc == null ? null : new OidcProvider(oidc, context.clock())) {
                Supplier<StandbyStatus> status =
                        () -> standby.status().with(provider == null ? List.of() : provider.problems());
                try (var ports = StandbyPorts.open(plan.node(), status, context.clock())) {
                    following.complete(new Following(standby, status));
                    announce(feed.location(), ports.httpPort(), printsJson);
                    if (!runUntilPromoted(standby, isStopped)) {
                        return false;
                    }
                }
            }
        }
        following.completeExceptionally(new IOException(plan.data() + " is already promoted"));
        pendingFence = PendingFence.start(plan.data(), feed(), context.clock());
        return true;
    }

    private boolean runUntilPromoted(Standby standby, BooleanSupplier isStopped) throws IOException {
        try {
            for (boolean hasData = false; !isStopped.getAsBoolean(); ) {
                long pauseMs = standby.step();
                if (standby.phase() == StandbyPhase.PROMOTED) {
                    return true;
                }
                if (!hasData && standby.catalog().isPresent()) {
                    hasData = true; // the operator learns now, and not at a failover, that the server would not start
                    standby.requireServable();
                }
                standby.await(Math.min(pauseMs, STOP_POLL_MS));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return false;
    }

    private void announce(String source, int httpPort, boolean printsJson) {
        if (!plan.isSite() && !plan.node().backups().isContinuous()) {
            LOG.warn("backup.continuous is not set, so this site will have no standby after a promotion");
        }
        context.out()
                .println(
                        printsJson
                                ? JsonText.line(Fields.of("standby", source, "httpPort", httpPort))
                                : "TernMQ is a standby of " + source
                                        + ". To see its state, run: tern standby status --data " + plan.data());
        context.out().flush();
    }

    /** Runs on the thread of a command's connection. */
    private Map<String, Object> respond(String action) {
        Following current = following.join();
        if (action.equals(StandbyControl.STATUS)) {
            return fields(current.status.get());
        }
        Promotion.Result done =
                current.standby.promote(Promotion.Mode.valueOf(action)).join();
        Map<String, Object> result = Fields.of(
                "planned",
                done.isPlanned(),
                "fenced",
                done.isFenced(),
                "dataTime",
                Instant.ofEpochMilli(done.dataTimeMs()),
                "history",
                done.history());
        LOG.info("Promoted: {}", result);
        var _ = serving.join();
        return result;
    }

    private static Map<String, Object> fields(StandbyStatus status) {
        return Fields.of(
                "state",
                status.state(),
                "source",
                status.source(),
                "dataTime",
                status.dataTimeMs() == 0 ? "" : Instant.ofEpochMilli(status.dataTimeMs()),
                "lagMs",
                status.lagMs(),
                "problems",
                status.problems().stream()
                        .map(problem -> Fields.of("kind", problem.kind(), "detail", problem.detail()))
                        .toList());
    }

    /** Lets {@code tern standby promote} return. Call once the server accepts clients. */
    void onServing() throws IOException {
        serving.complete(true);
        stopListening();
    }

    private void stopListening() throws IOException {
        var stopped = new IOException("the server has stopped; see its log, and start it again with the same flags");
        following.completeExceptionally(stopped);
        serving.completeExceptionally(stopped);
        if (!threads.isShutdown()) {
            try {
                control.close();
            } finally {
                threads.shutdown();
            }
        }
    }

    @Override
    public void close() throws IOException {
        Optional.ofNullable(pendingFence).ifPresent(PendingFence::close);
        stopListening();
    }

    private byte[] loadKey(byte[] offered) {
        SecretKeyFile file = plan.node().keys();
        return offered.length == 0 ? file.reload() : file.storeIfAbsent(offered);
    }
}
