package io.ternmq;

import io.ternmq.spi.Address;
import io.ternmq.spi.EngineProvider;
import io.ternmq.spi.OpenOptions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Configures and opens a {@link TernMQ} instance. Not thread-safe. */
public final class TernMQBuilder {

    private static final String OUTBOX_SETTINGS = "outbox.";

    private final Address address;
    private final List<BodyConverter> converters = new ArrayList<>();
    private final List<SendInterceptor> sendInterceptors = new ArrayList<>();
    private final List<ConsumeInterceptor> consumeInterceptors = new ArrayList<>();
    private final Map<String, String> settings = new LinkedHashMap<>();
    private String instance = "";
    private @Nullable Credentials credentials;
    private @Nullable Tls tls;
    private OpenOptions.@Nullable TransactionParticipant transactions;
    private @Nullable Object resource;
    private @Nullable Object outbox;

    TernMQBuilder(String address) {
        this.address = Address.parse(address);
    }

    /**
     * Sets the name that identifies this process in its groups. By default the engine generates one.
     *
     * @param name non-empty and unique per process
     * @return this builder
     */
    public TernMQBuilder instance(String name) {
        if (name.isEmpty()) {
            throw new IllegalArgumentException("instance: '' (expected: not empty)");
        }
        instance = name;
        return this;
    }

    /**
     * Sets the credentials for authentication.
     *
     * @param who the access key and secret
     * @return this builder
     */
    public TernMQBuilder credentials(Credentials who) {
        credentials = Objects.requireNonNull(who, "credentials");
        return this;
    }

    /**
     * Enables TLS.
     *
     * @param how the TLS settings
     * @return this builder
     */
    public TernMQBuilder tls(Tls how) {
        tls = Objects.requireNonNull(how, "tls");
        return this;
    }

    /**
     * Adds a body converter. Converters are tried in this order: those added here, those found by
     * {@link ServiceLoader}, and the built-in converters for bytes and strings.
     *
     * @param converter the converter
     * @return this builder
     */
    public TernMQBuilder converter(BodyConverter converter) {
        converters.add(converter);
        return this;
    }

    /**
     * Adds a send interceptor.
     *
     * @param interceptor intercepts every send
     * @return this builder
     */
    public TernMQBuilder intercept(SendInterceptor interceptor) {
        sendInterceptors.add(interceptor);
        return this;
    }

    /**
     * Adds a consume interceptor.
     *
     * @param interceptor wraps every handler
     * @return this builder
     */
    public TernMQBuilder intercept(ConsumeInterceptor interceptor) {
        consumeInterceptors.add(interceptor);
        return this;
    }

    /**
     * Registers the checker that resolves pending transactions, for example after a crash. Required by
     * {@link TernMQ#prepare}.
     *
     * @param producerGroup the group of instances that can check each other's transactions
     * @param checker looks up the outcome of a local transaction
     * @return this builder
     */
    public TernMQBuilder transactions(String producerGroup, TransactionChecker checker) {
        transactions = new OpenOptions.TransactionParticipant(producerGroup, checker);
        return this;
    }

    /**
     * Sets an engine-specific setting.
     *
     * @param name the setting name; {@link #open} rejects unknown names
     * @param value the value as a string
     * @return this builder
     */
    public TernMQBuilder set(String name, String value) {
        settings.put(name, value);
        return this;
    }

    /**
     * Gives the engine a resource that the application continues to own, such as a {@code javax.sql.DataSource} for
     * the database engine.
     * <pre>{@code TernMQ.at("jdbc:").using(dataSource).open()}</pre>
     *
     * @param newResource the resource; {@link #open} rejects one that the engine does not support
     * @return this builder
     */
    public TernMQBuilder using(Object newResource) {
        resource = Objects.requireNonNull(newResource, "resource");
        return this;
    }

    /**
     * Lets {@link TernMQ#joining} and {@link TernMQ#once} use the application's database although the queue is elsewhere.
     * Joined messages are stored there, and are relayed after the commit: at least once, in each key's order, and with
     * their ids. Needs {@code ternmq-jdbc}, whose settings take the prefix {@code outbox.} here.
     *
     * <pre>{@code TernMQ.at("tern://mq:9876").outbox(dataSource).open()}</pre>
     *
     * @param database a {@code javax.sql.DataSource} that the application continues to own, or a JDBC URL
     * @return this builder
     */
    public TernMQBuilder outbox(Object database) {
        outbox = Objects.requireNonNull(database, "database");
        return this;
    }

    /**
     * Opens the instance.
     *
     * @return the open instance
     * @throws IllegalArgumentException if no engine on the class path supports the address, or a setting is invalid
     * @throws IllegalStateException if the JVM was started without an option that the engine needs
     * @throws TernMQException if it cannot be opened
     */
    public TernMQ open() {
        if (outbox == null) {
            return provider(address).open(address, options(settings));
        }
        Map<String, String> ofQueue = new LinkedHashMap<>();
        Map<String, String> ofOutbox = new LinkedHashMap<>();
        settings.forEach((name, value) -> {
            if (name.startsWith(OUTBOX_SETTINGS)) {
                ofOutbox.put(name.substring(OUTBOX_SETTINGS.length()), value);
            } else {
                ofQueue.put(name, value);
            }
        });
        ofOutbox.put("address", address.toString());
        EngineProvider database = provider(Address.parse("jdbc:"));
        TernMQ queue = provider(address).open(address, options(ofQueue));
        try {
            return database.withOutbox(queue, outbox, ofOutbox);
        } catch (RuntimeException e) {
            queue.close();
            throw e;
        }
    }

    private static EngineProvider provider(Address address) {
        Optional<KnownEngine> known = KnownEngine.of(address.scheme());
        return ServiceProviders.find(EngineProvider.class)
                .filter(engine -> engine.schemes().contains(address.scheme()))
                .findFirst()
                .or(() -> known.flatMap(KnownEngine::find))
                .orElseThrow(() -> noEngine(address, known));
    }

    private static IllegalArgumentException noEngine(Address address, Optional<KnownEngine> known) {
        Set<String> schemes = new TreeSet<>();
        ServiceProviders.find(EngineProvider.class).forEach(engine -> schemes.addAll(engine.schemes()));
        return new IllegalArgumentException("address: '" + address + "' (expected: "
                + known.map(engine -> engine.artifact() + " on the class path, which opens it")
                        .orElseGet(() -> "one that begins with one of " + schemes
                                + ", which are those of the engines on the class path")
                + ")");
    }

    private OpenOptions options(Map<String, String> engineSettings) {
        return new OpenOptions(
                instance,
                Optional.ofNullable(credentials),
                Optional.ofNullable(tls),
                Stream.concat(converters.stream(), ServiceProviders.find(BodyConverter.class))
                        .toList(),
                sendInterceptors,
                consumeInterceptors,
                Optional.ofNullable(transactions),
                engineSettings,
                Optional.ofNullable(resource));
    }
}
