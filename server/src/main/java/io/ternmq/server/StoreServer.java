package io.ternmq.server;

import io.ternmq.Credentials;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.problem.ProblemKind;
import io.ternmq.http.HttpGate;
import io.ternmq.http.HttpServer;
import io.ternmq.http.HttpSettings;
import io.ternmq.jdbc.JdbcEngine;
import io.ternmq.jdbc.JdbcProvider;
import io.ternmq.node.admin.AdminCaller;
import io.ternmq.node.admin.local.FileProblems;
import io.ternmq.protocol.access.AccessMode;
import io.ternmq.protocol.file.OwnerOnly;
import io.ternmq.server.diagnostics.NodeInspector;
import io.ternmq.server.oidc.OidcProvider;
import io.ternmq.server.oidc.OidcSettings;
import io.ternmq.server.schema.RegistryDecoder;
import io.ternmq.server.settings.LiveSettings;
import io.ternmq.server.settings.ServerConfig;
import io.ternmq.server.settings.ServerSetting;
import io.ternmq.server.settings.SettingException;
import io.ternmq.server.settings.StorePlan;
import io.ternmq.server.wiring.AdministratorRecovery;
import io.ternmq.server.wiring.FirstAdministrator;
import io.ternmq.server.wiring.ShardServer;
import io.ternmq.web.database.DatabaseBackend;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A server for a queue in a database. It provides the console, REST API, metrics, alerts and users, but not RocketMQ's
 * protocols or MQTT. It is ready when {@link #start} returns. Several can serve the same tables.
 */
public final class StoreServer implements AutoCloseable {

    private static final int HEAP_PER_READ_AHEAD = 4;

    private final JdbcEngine engine;
    private final DatabaseBackend backend;
    private final HttpServer http;
    private final boolean needsToken;
    private final LiveSettings live;
    private final @Nullable OidcProvider provider;
    private final @Nullable RegistryDecoder decoder;

    private StoreServer(
            JdbcEngine engine,
            DatabaseBackend backend,
            HttpServer http,
            boolean needsToken,
            LiveSettings live,
            @Nullable OidcProvider provider,
            @Nullable RegistryDecoder decoder) {
        this.decoder = decoder;
        this.provider = provider;
        this.live = live;
        this.engine = engine;
        this.backend = backend;
        this.http = http;
        this.needsToken = needsToken;
    }

    /**
     * Connects to the database that {@code store.url} names, then opens the HTTP ports.
     *
     * @throws SettingException if a setting is unusable, or does not apply to a database
     * @throws io.ternmq.TernMQException if the database is unreachable, or its schema cannot be upgraded
     * @throws io.ternmq.protocol.net.CannotListenException if a port is in use
     */
    public static StoreServer start(ServerConfig config) throws IOException {
        StorePlan plan = StorePlan.of(config);
        var live = new LiveSettings(config, false);
        Path directory = OwnerOnly.createDirectories(plan.dataDirectory());
        DatabaseBackend.Options options = plan.backend();
        JdbcEngine engine = open(plan);
        DatabaseBackend backend = null;
        RegistryDecoder decoder = null;
        OidcSettings oidc = plan.logins().oidc();
        OidcProvider provider = oidc == null ? null : new OidcProvider(oidc, engine.clock()::millis);
        try {
            engine.limitReadAhead(Runtime.getRuntime().maxMemory() / HEAP_PER_READ_AHEAD);
            backend = new DatabaseBackend(engine, options);
            // The machine of such a server stores no messages, so its disk does not matter, even if it hangs.
            var inspector = NodeInspector.ofServer(
                    live,
                    engine.clock()::millis,
                    () -> TimeUnit.MILLISECONDS.toNanos(engine.clock().millis()));
            var ofFiles = new FileProblems(engine.clock()::millis);
            ofFiles.watch(inspector::problems);
            engine.problems()
                    .watch(() -> ofFiles.get().stream()
                            .filter(problem -> ProblemKind.of(problem)
                                    .filter(kind -> kind.check().equals("disk"))
                                    .isEmpty())
                            .toList());
            ServerAdmin owner = backend.as(AdminCaller.OWNER);
            // Exposure alone creates no user: the token guards HTTP, and a user would lock the applications' consoles.
            if (options.access() == AccessMode.REQUIRED) {
                new FirstAdministrator(plan.logins().firstAdministrator(), directory).createIfAbsent(owner.accounts());
            }
            if (provider != null) {
                backend.trust(provider);
                engine.problems().watch(provider::problems);
            }
            if (plan.schemas() != null) {
                decoder = new RegistryDecoder(
                        plan.schemas(),
                        engine.clock()::millis,
                        backend.http().memory().limits());
                backend.decodeWith(decoder);
                engine.problems().watch(decoder::problems);
            }
            Credentials lost = plan.logins().recovery();
            if (lost != null) {
                var _ = AdministratorRecovery.restore(lost, backend).join();
            }
            ShardServer.readDefinitions(plan.definitionsFile(), owner);
            HttpSettings settings = plan.http().settings(live, 0, engine.clock()::millis, true);
            HttpServer http = HttpServer.start(settings, backend.http(), HttpGate.OPEN);
            live.followRegistry(config);
            boolean needsToken = plan.http().isExposed() && options.access() != AccessMode.OFF;
            return new StoreServer(engine, backend, http, needsToken, live, provider, decoder);
        } catch (RuntimeException failure) {
            if (provider != null) {
                provider.close();
            }
            if (decoder != null) {
                decoder.close();
            }
            if (backend != null) {
                backend.close();
            }
            engine.close();
            throw failure;
        }
    }

    private static JdbcEngine open(StorePlan plan) {
        try {
            return JdbcProvider.openForServer(plan.url(), "http", plan.engineSettings());
        } catch (IllegalArgumentException invalid) {
            throw new SettingException(ServerSetting.STORE_URL.key() + ", " + ServerSetting.STORE_SETTINGS.key() + ": "
                    + invalid.getMessage());
        }
    }

    /** Returns the HTTP ports in the configured order. */
    public List<Integer> httpPorts() {
        return http.ports();
    }

    public boolean requiresLogin() {
        return needsToken || backend.http().authentication().isRequired();
    }

    DatabaseBackend backend() {
        return backend;
    }

    /** Lets requests in progress finish, gives up this server's partitions, and disconnects. */
    @Override
    public void close() {
        if (provider != null) {
            provider.close();
        }
        if (decoder != null) {
            decoder.close();
        }
        live.close();
        http.drain();
        http.close();
        backend.close();
        engine.close();
    }
}
