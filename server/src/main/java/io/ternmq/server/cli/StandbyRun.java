package io.ternmq.server.cli;

import io.ternmq.OutcomeUnknownException;
import io.ternmq.UnavailableException;
import io.ternmq.backup.Feed;
import io.ternmq.backup.PendingFence;
import io.ternmq.backup.Promotion;
import io.ternmq.backup.Standby;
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
import java.io.Closeable;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@code tern server --standby}, until a promotion hands the directory to an ordinary server. Not thread-safe. */
final class StandbyRun implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StandbyRun.class);
    private static final String SITE_TIMEOUT = "10s";

    private final StandbyPlan plan;
    private final CommandContext context;
    private final StandbyRequests requests;
    private @Nullable Closeable listening;

    private StandbyRequests.@Nullable Request promotion;
    private Map<String, Object> result = Map.of();
    private @Nullable PendingFence pendingFence;

    StandbyRun(StandbyPlan plan, CommandContext context) throws IOException {
        this.plan = plan;
        this.context = context;
        this.requests = new StandbyRequests(plan.data());
        this.listening = requests.listen();
    }

    private Feed feed() {
        if (!plan.isSite()) {
            return Feed.ofStore(plan.source(), plan.history(), context.clock());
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
        Standby standby = Standby.start(
                plan.data(),
                feed,
                plan.node().firstShard().storage(),
                this::loadKey,
                context.clock(),
                context.nanoClock());
        if (standby != null) {
            // The provider's keys are in no backup, and the provider may be lost with the first site.
            OidcSettings oidc = plan.node().logins().oidc();
            try (standby;
                    var provider = oidc == null ? null : new OidcProvider(oidc, context.clock());
                    var ports = StandbyPorts.open(plan.node(), standby::status, context.clock())) {
                standby.watch(provider == null ? List::of : provider::problems);
                announce(feed.location(), ports.httpPort(), printsJson);
                boolean hasData = false;
                while (promotion == null) {
                    if (isStopped.getAsBoolean()) {
                        return false;
                    }
                    if (!hasData && standby.status().dataTimeMs() > 0) {
                        hasData = true;
                        requireUsersForData(standby);
                    }
                    serveRequest(standby);
                }
            }
        }
        pendingFence = PendingFence.start(plan.data(), feed(), context.clock());
        return true;
    }

    /** The promoted server would refuse to start, and the first site would be fenced by then. */
    private void requireUsersForData(Standby standby) throws IOException {
        standby.catalog().ifPresent(plan.node().exposure()::requireUsersForData);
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

    private void serveRequest(Standby standby) throws IOException {
        StandbyRequests.Request request = requests.poll();
        if (request == null) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(StandbyRequests.POLL_MS));
        } else if (request.action().equals(StandbyRequests.STATUS)) {
            Standby.Status status = standby.status();
            requests.respond(
                    request,
                    Fields.of(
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
                                    .toList()));
        } else {
            promote(standby, request);
        }
    }

    private void promote(Standby standby, StandbyRequests.Request request) throws IOException {
        try {
            requireUsersForData(standby);
            Promotion.Result done = standby.promote(Promotion.Mode.valueOf(request.action()));
            result = Fields.of(
                    "planned",
                    done.isPlanned(),
                    "fenced",
                    done.isFenced(),
                    "dataTime",
                    Instant.ofEpochMilli(done.dataTimeMs()),
                    "history",
                    done.history());
            LOG.info("Promoted: {}", result);
            promotion = request;
        } catch (IOException | RuntimeException e) {
            if (standby.isClosed()) {
                throw e;
            }
            requests.reject(request, String.valueOf(e.getMessage()));
        }
    }

    /** Lets {@code tern standby promote} return. Call once the server accepts clients. */
    void onServing() throws IOException {
        if (promotion != null) {
            requests.respond(promotion, result);
            promotion = null;
        }
        stopListening();
    }

    private void stopListening() throws IOException {
        if (listening != null) {
            listening.close();
            listening = null;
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
