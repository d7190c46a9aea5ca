package io.ternmq.cli.command;

import io.ternmq.Credentials;
import io.ternmq.TernMQ;
import io.ternmq.TernMQBuilder;
import io.ternmq.TernMQException;
import io.ternmq.Tls;
import io.ternmq.UnavailableException;
import io.ternmq.admin.EscapingAdmin;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.text.TextFile;
import io.ternmq.cli.argument.Amounts;
import io.ternmq.cli.argument.DatabaseUrl;
import io.ternmq.cli.client.CliConnection;
import io.ternmq.cli.client.Contexts;
import io.ternmq.cli.client.SavedLogin;
import io.ternmq.cli.mqtt.CliMqttClient;
import io.ternmq.cli.rest.RestConnection;
import io.ternmq.cli.terminal.UsageException;
import io.ternmq.cli.text.CredentialsFile;
import io.ternmq.client.ServerAddress;
import io.ternmq.client.oauth.BearerToken;
import io.ternmq.client.route.ServerList;
import io.ternmq.jdbc.DatabaseTools;
import io.ternmq.protocol.remoting.HostPort;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options of every command that talks to a server. */
public final class ServerOptions {

    private static final int NAME_SERVER_PORT = 9_876;
    private static final int BROKER_PORT = 10_911;
    private static final String DEFAULT_ADDRESS = "127.0.0.1:" + NAME_SERVER_PORT;
    private static final String ADMIN_URL = "TERN_ADMIN_URL";
    private static final String ADMIN_TOKEN_FILE = "TERN_ADMIN_TOKEN_FILE";
    private static final long CLIENT_TIMEOUT_MS_MAX = 600_000;
    private static final Duration TIMEOUT_MIN = Duration.ofMillis(100);
    private static final Duration TIMEOUT_MAX = Duration.ofHours(1);

    @Option(
            names = "--connect",
            paramLabel = "ADDRESS",
            description =
                    "the server, HOST:PORT or tern://HOST:PORT; an HTTP port or an application's console, http://HOST:PORT; a service registry, such as "
                            + "tern+consul://HOST:PORT; or the JDBC URL of a database (default: $TERN_CONNECT, else "
                            + "127.0.0.1:9876)")
    private @Nullable String connect;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            defaultValue = "${env:TERN_CONFIG:-}",
            description =
                    "a server's configuration file: for its registry.* settings if --connect names a registry, and"
                            + " for the nodes' TLS settings in 'tern cluster' (default: $TERN_CONFIG)")
    private String config = "";

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            defaultValue = "${env:TERN_TIMEOUT:-5s}",
            description = "request timeout (default: $TERN_TIMEOUT, else 5s)")
    private String timeout = "5s";

    @Option(
            names = "--prefix",
            paramLabel = "TEXT",
            description = "table name prefix, for a queue or an outbox in a database (default: ${DEFAULT-VALUE})")
    private String prefix = "tern_";

    @Option(
            names = "--credentials",
            paramLabel = "FILE",
            description = "credentials for a server with users: a file with the lines user=NAME and secret=SECRET "
                    + "(default: $TERN_CREDENTIALS, else $TERN_USER and $TERN_SECRET)")
    private @Nullable String credentials;

    @Option(
            names = "--trust",
            paramLabel = "FILE",
            description = "use TLS, and trust the server or CA certificates in this PEM file; 'java' for the JVM's "
                    + "trust store (default: $TERN_TRUST, else plaintext)")
    private @Nullable String trust;

    @Option(
            names = "--token",
            paramLabel = "TOKEN",
            description = "for HTTP: a user's token, or the content of the file http-token in the server's data "
                    + "directory (default: $TERN_HTTP_TOKEN)")
    private @Nullable String token;

    @Option(
            names = "--client-cert",
            paramLabel = "FILE",
            description = "use TLS, and present the certificate in this PEM file (default: $TERN_CLIENT_CERT)")
    private @Nullable String clientCert;

    @Option(
            names = "--client-key",
            paramLabel = "FILE",
            description = "PEM file with the private key of --client-cert (default: $TERN_CLIENT_KEY, else that file)")
    private @Nullable String clientKey;

    @Option(
            names = "--context",
            paramLabel = "NAME",
            description = "take the address and login from this context, and not from variables (default: "
                    + "$TERN_CONTEXT, else that of 'tern context use' unless an address is given)")
    private @Nullable String contextName;

    private @Nullable Map<String, String> saved;

    /** Returns the options of a command for an outbox, whose tables have another prefix than those of a queue. */
    public static ServerOptions ofOutbox() {
        var options = new ServerOptions();
        options.prefix = "tern_outbox_";
        return options;
    }

    /** Returns the options for one address of a command that takes several, such as {@code tern copy}. */
    public static ServerOptions of(
            String address, String timeout, @Nullable String credentials, @Nullable String trust) {
        var options = new ServerOptions();
        options.connect = address;
        options.timeout = timeout;
        options.credentials = Objects.requireNonNullElse(credentials, "");
        options.trust = Objects.requireNonNullElse(trust, "");
        options.clientCert = trust == null ? "" : null;
        options.contextName = "";
        return options;
    }

    public boolean isConnectGiven() {
        return connect != null;
    }

    public String connect() {
        return Objects.requireNonNullElse(value(connect, "connect", "TERN_CONNECT"), DEFAULT_ADDRESS);
    }

    /**
     * Returns the context that applies. The current one does not apply to an address that is given otherwise, so that
     * its login is not sent to another server.
     */
    public Optional<String> context() {
        String named = contextName != null ? contextName : System.getenv("TERN_CONTEXT");
        if (named != null) {
            return Optional.of(named).filter(name -> !name.isEmpty());
        }
        return connect != null || System.getenv("TERN_CONNECT") != null
                ? Optional.empty()
                : Contexts.ofUser().current();
    }

    /** Call before reading any option, if the command creates or replaces its context. */
    public void ignoreSavedOptions() {
        saved = Map.of();
    }

    /** Returns the option if it is given. Otherwise a context replaces all variables, which may be for another server. */
    private @Nullable String value(@Nullable String option, String name, String variable) {
        if (option != null) {
            return option;
        }
        if (saved == null) {
            saved = context().map(Contexts.ofUser()::options).orElse(Map.of());
        }
        return saved.isEmpty() ? System.getenv(variable) : saved.get(name);
    }

    private Optional<String> file(@Nullable String option, String name, String variable) {
        return Optional.ofNullable(value(option, name, variable)).filter(file -> !file.isEmpty());
    }

    /** Returns the options of this command line that a context saves. */
    public Map<String, String> givenOptions() {
        Map<String, @Nullable String> files = new HashMap<>();
        files.put("credentials", credentials);
        files.put("trust", trust);
        files.put("client-cert", clientCert);
        files.put("client-key", clientKey);
        Map<String, String> given = new HashMap<>();
        files.forEach((name, file) -> {
            if (file != null) {
                boolean isWord = name.equals("trust") && file.equals("java");
                given.put(
                        name,
                        isWord ? file : readable(name, file).toAbsolutePath().toString());
            }
        });
        Optional.ofNullable(connect).ifPresent(address -> given.put("connect", address));
        Optional.ofNullable(token).ifPresent(secret -> given.put("token", secret));
        return given;
    }

    private static Path readable(String option, String file) {
        if (!Files.isReadable(Path.of(file))) {
            throw new UsageException("--" + option + ": cannot read " + file + " (expected: "
                    + (option.equals("trust") ? "a file with certificates, or java)" : "a readable file)"));
        }
        return Path.of(file);
    }

    public boolean isHttp() {
        return RestConnection.isHttp(connect());
    }

    /** Returns the HTTP address for administration; empty if that uses another port or a database. */
    public Optional<String> adminUrl() {
        return isHttp() ? Optional.of(connect()) : localAdminUrl();
    }

    /** In a container, the HTTP port is the one that admits local commands without users or certificates. */
    private Optional<String> localAdminUrl() {
        return value(connect, "connect", "TERN_CONNECT") != null || context().isPresent()
                ? Optional.empty()
                : Optional.ofNullable(System.getenv(ADMIN_URL)).filter(url -> !url.isEmpty());
    }

    /** Returns the token for {@link #localAdminUrl}, which is sent to no other address. */
    private String localAdminToken() {
        String file = System.getenv().getOrDefault(ADMIN_TOKEN_FILE, "");
        if (file.isEmpty() || !token().isEmpty() || credentials().isPresent()) {
            return token();
        }
        try {
            return TextFile.read(Path.of(file)).strip();
        } catch (IOException unreadable) {
            throw new UsageException(ADMIN_TOKEN_FILE + ": cannot read " + file
                    + " (expected: a file with a token; a server writes its http-token when it starts)");
        }
    }

    /** Connects to {@link #adminUrl}, which must be present. */
    public ServerAdmin httpAdmin(CommandContext context, Duration callTimeout) {
        return localAdminUrl()
                .map(url -> http(context, ADMIN_URL, url, localAdminToken(), callTimeout))
                .orElseGet(() -> http(context, "--connect", connect(), callTimeout))
                .admin();
    }

    public boolean isTokenGiven() {
        return token != null;
    }

    public String token() {
        return Objects.requireNonNullElse(value(token, "token", "TERN_HTTP_TOKEN"), "");
    }

    /** Returns what {@code tern login} has saved for the context, unless an option gives another login. */
    private Optional<BearerToken.Source> savedLogin(CommandContext command) {
        Contexts contexts = Contexts.ofUser();
        return context()
                .filter(name -> token == null
                        && credentials == null
                        && contexts.login(name).isPresent())
                .map(name -> new SavedLogin(contexts, name, command.clock()));
    }

    /** Connects with this token and no other login. */
    public RestConnection httpWithToken(String url, String bearer) {
        try {
            return new RestConnection(url, bearer, Optional.empty(), tls(), timeout());
        } catch (UsageException otherOption) {
            throw otherOption;
        } catch (IllegalArgumentException invalid) {
            throw new UsageException("--console: " + invalid.getMessage());
        }
    }

    /** @param option names the URL in the error message */
    public RestConnection http(CommandContext context, String option, String url, Duration callTimeout) {
        return http(context, option, url, token(), callTimeout);
    }

    private RestConnection http(
            CommandContext context, String option, String url, String bearer, Duration callTimeout) {
        try {
            var connection = new RestConnection(url, bearer, credentials(), tls(), callTimeout);
            savedLogin(context).ifPresent(connection::useTokens);
            return connection;
        } catch (UsageException otherOption) {
            throw otherOption;
        } catch (IllegalArgumentException invalid) {
            throw new UsageException(option + ": " + invalid.getMessage());
        }
    }

    public RestConnection http(CommandContext context) {
        return http(context, "--connect", connect(), timeout());
    }

    public boolean isMqtt() {
        return connect().startsWith("mqtt://");
    }

    /** Connects over MQTT: to the given port, to the port that the server reports, or by WebSocket to an HTTP port. */
    public CliMqttClient mqtt(CommandContext context, String clientId) {
        requireServerFor("--qos, --retain or --client-id");
        String target = isHttp() || isMqtt()
                ? connect()
                : "mqtt://"
                        + administer(context, admin -> admin.mqtt().addresses()).get(0);
        URI address;
        try {
            address = URI.create(
                    isHttp() ? "ws" + target.substring("http".length()).replaceAll("/+$", "") + "/mqtt" : target);
        } catch (IllegalArgumentException invalid) {
            address = URI.create("");
        }
        if (address.getHost() == null || (!isHttp() && (address.getPort() < 1 || address.getPort() > 0xFFFF))) {
            throw new UsageException("--connect: '" + target + "' (expected: such as mqtt://127.0.0.1:1883)");
        }
        SSLContext secure = tls().map(RestConnection::sslContext).orElse(null);
        Credentials login = isHttp() && !token().isEmpty()
                ? new Credentials("token", token())
                : credentials().orElse(null);
        return new CliMqttClient(
                address,
                secure,
                savedLogin(context)
                        .map(saved -> new Credentials("token", saved.fetch().value()))
                        .orElse(login),
                clientId,
                timeout());
    }

    public boolean isDatabase() {
        return DatabaseUrl.isJdbc(connect());
    }

    /** Rejects a server-only option if it is used with a database address. */
    public void requireServerFor(String option, @Nullable Object value) {
        if (value != null) {
            requireServerFor(option + " " + value);
        }
    }

    private void requireServerFor(String words) {
        if (isDatabase()) {
            throw new UsageException("'" + words + "' is only for a server, and the queue is in a database");
        }
    }

    public Optional<Path> configFile() {
        return config.isEmpty() ? Optional.empty() : Optional.of(Path.of(config));
    }

    /** @throws UsageException if a file cannot be read */
    Optional<Tls> tls() {
        Optional<String> trusted = file(trust, "trust", "TERN_TRUST");
        Optional<Path> certificate =
                file(clientCert, "client-cert", "TERN_CLIENT_CERT").map(file -> readable("client-cert", file));
        if (clientKey != null && certificate.isEmpty()) {
            throw new UsageException("--client-key: " + clientKey + " (expected: only with --client-cert)");
        } else if (trusted.isEmpty() && certificate.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new Tls(
                trusted.filter(file -> !file.equals("java")).map(file -> readable("trust", file)),
                certificate,
                certificate.map(own -> file(clientKey, "client-key", "TERN_CLIENT_KEY")
                        .map(file -> readable("client-key", file))
                        .orElse(own)),
                true));
    }

    /**
     * @throws UsageException if the credentials file is invalid, or only one of {@code TERN_USER} and
     *     {@code TERN_SECRET} is set
     */
    Optional<Credentials> credentials() {
        String file = file(credentials, "credentials", "TERN_CREDENTIALS").orElse(null);
        if (file != null) {
            try {
                return Optional.of(CredentialsFile.read(Path.of(file)));
            } catch (IOException unreadable) {
                throw new UsageException("--credentials: cannot read " + file + ": " + unreadable.getMessage());
            } catch (IllegalArgumentException invalid) {
                throw new UsageException("--credentials: " + invalid.getMessage());
            }
        }
        if (context().isPresent()) {
            return Optional.empty();
        }
        String user = System.getenv().getOrDefault("TERN_USER", "");
        String secret = System.getenv().getOrDefault("TERN_SECRET", "");
        if (user.isEmpty() != secret.isEmpty()) {
            throw new UsageException((user.isEmpty() ? "TERN_SECRET" : "TERN_USER")
                    + " alone (expected: both TERN_USER and TERN_SECRET)");
        }
        return user.isEmpty() ? Optional.empty() : Optional.of(new Credentials(user, secret));
    }

    /** @throws UsageException if {@code --connect} is not a server address */
    private String address() {
        if (isDatabase()) {
            throw new UsageException(
                    "only for a server, and --connect names a database (docs/operate/databases.md lists the commands "
                            + "for databases)");
        }
        if (isHttp()) {
            throw new UsageException(
                    "--connect: '" + connect() + "' (expected: HOST:PORT; this command does not work over HTTP)");
        }
        boolean hasScheme = connect().startsWith(ServerAddress.SCHEME + "://") || ServerAddress.isRegistry(connect());
        if (!hasScheme && HostPort.parse(connect()).isEmpty()) {
            throw invalidAddress();
        }
        String address = hasScheme ? connect() : ServerAddress.SCHEME + "://" + connect();
        return address.endsWith("/") ? address.substring(0, address.length() - 1) : address;
    }

    /** Returns the client library's service registry settings, if the address needs them. */
    private Map<String, String> registry(CommandContext context) {
        return config.isEmpty() || !ServerAddress.isRegistry(connect())
                ? Map.of()
                : context.serverParts().registrySettings(Path.of(config));
    }

    private ServerList servers(CommandContext context) {
        String address = address();
        Map<String, String> registry = registry(context);
        return checked(() -> ServerAddress.servers(address, registry));
    }

    /**
     * Connects through the public API, as applications do.
     *
     * @throws UsageException if the address is not a server address
     */
    public TernMQ api(CommandContext context, Map<String, String> settings) {
        return api(context, false, settings);
    }

    /** @param settings for a server; ignored for a database */
    public TernMQ api(CommandContext context, boolean createTables, Map<String, String> settings) {
        if (isDatabase()) {
            return database(createTables).queue();
        }
        TernMQBuilder queue = TernMQ.at(address());
        String timeoutMs = Math.min(timeout().toMillis(), CLIENT_TIMEOUT_MS_MAX) + "ms";
        queue.set("request.timeout", timeoutMs).set("connect.timeout", timeoutMs);
        settings.forEach(queue::set);
        registry(context).forEach(queue::set);
        credentials().ifPresent(queue::credentials);
        savedLogin(context).ifPresent(queue::using);
        tls().ifPresent(queue::tls);
        return tls().isPresent() ? readingTlsFiles(queue::open) : checked(queue::open);
    }

    /**
     * Asks the server for the broker address of the node that leads the metadata shard. A cluster without a leader does
     * not respond. In that case, this method prints a warning and falls back to the {@code --connect} address. If that
     * address has the default name server port, the default broker port is used instead.
     */
    public HostPort brokerAddress(CommandContext context) {
        try (CliConnection connection = open(context)) {
            try {
                return connection.metadataBroker();
            } catch (TernMQException failure) {
                HostPort given = connection
                        .await(connection.options().nameServers().addresses())
                        .get(0);
                HostPort assumed = given.port() == NAME_SERVER_PORT ? new HostPort(given.host(), BROKER_PORT) : given;
                context.err()
                        .println("tern: " + failure.getMessage() + "; trying the node " + assumed
                                + " (--node names another)");
                return assumed;
            }
        }
    }

    private <T> T checked(Supplier<T> opening) {
        try {
            return opening.get();
        } catch (IllegalArgumentException wrong) {
            throw ServerAddress.isRegistry(connect())
                    ? new UsageException("--connect: " + wrong.getMessage())
                    : invalidAddress();
        }
    }

    private UsageException invalidAddress() {
        return new UsageException(
                "--connect: '" + connect() + "' (expected: host:port, such as 127.0.0.1:9876, or tern://host:port)");
    }

    public Duration timeout() {
        return Amounts.duration(
                timeout.equals(System.getenv("TERN_TIMEOUT")) ? "TERN_TIMEOUT" : "--timeout",
                timeout,
                TIMEOUT_MIN,
                TIMEOUT_MAX);
    }

    /** @throws UsageException if {@code --connect} is not a database */
    public DatabaseTools outbox() {
        if (!isDatabase()) {
            throw new UsageException("--connect: '" + connect()
                    + "' (expected: the JDBC URL of the application's database, which holds the outbox)");
        }
        return database(false, DatabaseTools::openOutbox);
    }

    private DatabaseTools database(boolean createTables) {
        return database(createTables, DatabaseTools::open);
    }

    private DatabaseTools database(boolean createTables, BiFunction<String, Map<String, String>, DatabaseTools> open) {
        DatabaseUrl.requireDriver(connect());
        Map<String, String> settings = Map.of("prefix", prefix, "schema", createTables ? "auto" : "check");
        try {
            return open.apply(connect(), settings);
        } catch (IllegalArgumentException invalid) {
            throw new UsageException(String.valueOf(invalid.getMessage()));
        }
    }

    /** What a command does with the admin interface. */
    public interface AdminWork<T, E extends Exception> {
        T run(ServerAdmin admin) throws E;
    }

    /** Connects to a server or a database, depending on the address, and runs the work. */
    public <T, E extends Exception> T administer(CommandContext context, AdminWork<T, E> work) throws E {
        return administer(context, false, timeout(), work);
    }

    /** Like {@link #administer}, for a call that the server holds for up to {@code wait} before it responds. */
    public <T, E extends Exception> T administerAndWait(CommandContext context, Duration wait, AdminWork<T, E> work)
            throws E {
        return administer(context, false, timeout().plus(wait), work);
    }

    /** Like {@link #administer}, but first creates the tables in a database that lacks them. */
    public <T, E extends Exception> T administerOrCreate(CommandContext context, AdminWork<T, E> work) throws E {
        return administer(context, true, timeout(), work);
    }

    public <T, E extends Exception> T administer(
            CommandContext context, boolean createTables, Duration callTimeout, AdminWork<T, E> work) throws E {
        return connected(context, createTables, callTimeout, admin -> requireComplete(admin, work.run(admin)));
    }

    /** Like {@link #administerOrCreate}, for work that copes with shards that do not respond. */
    public <T, E extends Exception> T administerPartly(CommandContext context, AdminWork<T, E> work) throws E {
        return connected(context, true, timeout(), work);
    }

    private <T, E extends Exception> T connected(
            CommandContext context, boolean createTables, Duration callTimeout, AdminWork<T, E> work) throws E {
        if (isDatabase()) {
            Duration statementTimeout = timeout();
            try (DatabaseTools database = database(createTables)) {
                return work.run(EscapingAdmin.of(database.admin(statementTimeout)));
            }
        }
        if (adminUrl().isPresent()) {
            return work.run(patient(context, httpAdmin(context, callTimeout)));
        }
        try (CliConnection connection = open(context)) {
            return work.run(patient(context, connection.serverAdmin(callTimeout)));
        }
    }

    private ServerAdmin patient(CommandContext context, ServerAdmin admin) {
        return EscapingAdmin.of(new PatientAdmin(admin, timeout(), context.nanoClock()));
    }

    /** Runs the work, and fails if a shard did not respond. */
    public static <T, E extends Exception> T complete(ServerAdmin admin, AdminWork<T, E> work) throws E {
        return requireComplete(admin, work.run(EscapingAdmin.of(admin)));
    }

    private static <T> T requireComplete(ServerAdmin admin, T result) {
        if (!admin.missingShards().isEmpty()) {
            throw new UnavailableException("the result is incomplete: " + String.join(", ", admin.missingShards())
                    + " has no reachable leader; see 'tern cluster status'");
        }
        return result;
    }

    public CliConnection open(CommandContext context) {
        var options = new CliConnection.Options(
                servers(context), timeout(), context.nanoClock(), credentials(), tls(), savedLogin(context));
        return readingTlsFiles(() -> new CliConnection(options));
    }

    /** Keeps the client's error message, which names the invalid file or address. */
    private static <T> T readingTlsFiles(Supplier<T> opening) {
        try {
            return opening.get();
        } catch (IllegalArgumentException invalid) {
            throw new UsageException(String.valueOf(invalid.getMessage()));
        }
    }
}
