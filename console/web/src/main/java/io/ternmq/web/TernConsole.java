package io.ternmq.web;

import io.ternmq.TernMQ;
import io.ternmq.UnavailableException;
import io.ternmq.embedded.EmbeddedNode;
import io.ternmq.engine.Engine;
import io.ternmq.http.metrics.ProcessMetrics;
import io.ternmq.protocol.net.CannotListenException;
import io.ternmq.runtime.EngineMQ;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The console, the REST API, metrics and alerts of an embedded or database queue, served by the application itself.
 *
 * <pre>{@code TernConsole.start(mq); // http://127.0.0.1:9880/}</pre>
 *
 * <p>The command line reaches it with {@code --connect http://127.0.0.1:9880}. Closing the queue closes the console.
 * Thread-safe.
 */
public final class TernConsole implements AutoCloseable {

    public static final int PORT = 9_880;

    private static final Logger LOG = LoggerFactory.getLogger(TernConsole.class);

    private final WebServer server;
    private final URI url;
    private final AtomicBoolean isClosed = new AtomicBoolean();

    private TernConsole(WebServer server, String host) {
        this.server = server;
        this.url = URI.create("http://" + (host.contains(":") ? "[" + host + "]" : host) + ":" + server.port() + "/");
    }

    /**
     * Serves a queue on loopback at the default port.
     *
     * @param queue an open {@code file:}, {@code mem:} or {@code jdbc:} queue
     * @return the running console
     * @see Builder#start
     */
    public static TernConsole start(TernMQ queue) {
        return of(queue).start();
    }

    /**
     * Returns a builder for a console with custom settings.
     *
     * @param queue an open {@code file:}, {@code mem:} or {@code jdbc:} queue
     * @return the builder
     */
    public static Builder of(TernMQ queue) {
        return new Builder(queue);
    }

    /**
     * Returns the console's address.
     *
     * @return the URL with the host and port that it listens on
     */
    public URI url() {
        return url;
    }

    /** Closes the port; the queue stays open. Idempotent. */
    @Override
    public void close() {
        if (!isClosed.getAndSet(true)) {
            server.close();
        }
    }

    /** Configures and starts a console. Not thread-safe. */
    public static final class Builder {

        private static final int PORT_MAX = 65_535;
        private static final int TOKEN_CHARS_MIN = 16;

        private final TernMQ queue;
        private final Set<String> hostNames = new HashSet<>();
        private String host = "127.0.0.1";
        private int port = PORT;
        private @Nullable String token;
        private @Nullable Path directory;

        private Builder(TernMQ queue) {
            this.queue = queue;
        }

        /**
         * Sets the address to listen on. On an address other than loopback, every request needs the {@linkplain #token
         * token} or a user's login. The console serves plain HTTP, so put a TLS proxy in front of such an address.
         *
         * @param address a local IP address or host name, or {@code 0.0.0.0} for all; by default {@code 127.0.0.1}
         * @return this builder
         */
        public Builder host(String address) {
            if (!address.matches("[A-Za-z0-9.:-]+")) {
                throw new IllegalArgumentException("host: '" + address + "' (expected: an IP address or a host name)");
            }
            host = address;
            return this;
        }

        /**
         * Sets the port.
         *
         * @param number 1 to 65,535, or 0 for any free port; by default {@value TernConsole#PORT}
         * @return this builder
         */
        public Builder port(int number) {
            if (number < 0 || number > PORT_MAX) {
                throw new IllegalArgumentException("port: " + number + " (expected: 0 to " + PORT_MAX + ")");
            }
            port = number;
            return this;
        }

        /**
         * Sets the secret that gives full access. Setting it makes a login necessary even on loopback. If it is not set
         * and the address is not loopback, the console generates a token in the file {@code http-token} of its
         * {@linkplain #directory directory}.
         *
         * @param secret at least 16 characters
         * @return this builder
         */
        public Builder token(String secret) {
            if (secret.length() < TOKEN_CHARS_MIN) {
                throw new IllegalArgumentException(
                        "token: " + secret.length() + " characters (expected: at least " + TOKEN_CHARS_MIN + ")");
            }
            token = secret;
            return this;
        }

        /**
         * Sets the directory for the generated token and for the key that encrypts users' secrets.
         *
         * @param path by default the directory of a {@code file:} queue, a temporary one for {@code mem:}, and
         *     {@code ./ternmq-console} for a database
         * @return this builder
         */
        public Builder directory(Path path) {
            directory = Objects.requireNonNull(path, "directory");
            return this;
        }

        /**
         * Accepts requests for a host name. By default only {@code localhost} and IP addresses are accepted, to prevent
         * DNS rebinding.
         *
         * @param name the name under which browsers reach the console
         * @return this builder
         */
        public Builder allowHostName(String name) {
            hostNames.add(name);
            return this;
        }

        /**
         * Opens the port.
         *
         * @return the running console
         * @throws IllegalArgumentException if the queue is on a server, which has its own console
         * @throws IllegalStateException if Netty is older than 4.2
         * @throws UnavailableException if the port is in use, or the queue cannot be reached
         */
        public TernConsole start() {
            Engine engine = EngineMQ.engineOf(queue);
            if (engine.protocolAdmin().isPresent()) {
                throw new IllegalArgumentException("console: for a queue on a server (expected: a file:, mem: or jdbc: "
                        + "queue; a server has its own console)");
            }
            requireNetty();
            try {
                Optional<EmbeddedNode> embedded = EmbeddedNode.of(queue);
                Path home =
                        embedded.map(node -> node.monitor(ProcessMetrics::new)).orElse(Path.of("ternmq-console"));
                String version = Objects.requireNonNullElse(
                        TernConsole.class.getPackage().getImplementationVersion(), "dev");
                var options =
                        new WebOptions(host, port, directory == null ? home : directory, hostNames, version, token);
                var console = new TernConsole(
                        embedded.isPresent()
                                ? WebServer.start(options, embedded.get())
                                : WebServer.start(options, engine),
                        host);
                EngineMQ.closeWith(queue, console::close);
                boolean isTokenGenerated = token == null
                        && !new InetSocketAddress(host, 0).getAddress().isLoopbackAddress();
                LOG.info(
                        "The TernMQ console is at {}{}",
                        console.url,
                        isTokenGenerated
                                ? "; log in with the token in "
                                        + options.directory().resolve("http-token")
                                : "");
                return console;
            } catch (CannotListenException inUse) {
                throw new UnavailableException("console: " + inUse.getMessage() + "; choose another port", inUse);
            }
        }

        /** Spring Boot 3 pins Netty 4.1, on which Vert.x would fail with a linkage error. */
        private static void requireNetty() {
            try {
                var _ = Class.forName("io.netty.channel.IoHandler", false, TernConsole.class.getClassLoader());
            } catch (ClassNotFoundException older) {
                throw new IllegalStateException(
                        "console: Netty 4.1 on the class path (expected: 4.2; with Spring Boot 3, "
                                + "set the build property netty.version to a 4.2 release)",
                        older);
            }
        }
    }
}
