package io.ternmq;

import io.ternmq.spi.EngineProvider;
import java.util.Optional;

/** The built-in engines, with their address schemes and the artifacts that provide them. */
enum KnownEngine {
    EMBEDDED("ternmq-embedded", "io.ternmq.embedded.EmbeddedProvider"),
    CLIENT("ternmq-client", "io.ternmq.client.TernProvider"),
    JDBC("ternmq-jdbc", "io.ternmq.jdbc.JdbcProvider");

    private final String artifact;
    private final String provider;

    KnownEngine(String artifact, String provider) {
        this.artifact = artifact;
        this.provider = provider;
    }

    static Optional<KnownEngine> of(String scheme) {
        return switch (scheme) {
            case "file", "mem" -> Optional.of(EMBEDDED);
            case "tern" -> Optional.of(CLIENT);
            case "jdbc" -> Optional.of(JDBC);
            default ->
                scheme.startsWith("tern+")
                        ? Optional.of(CLIENT)
                        : Optional.empty(); // the client engine resolves service registries
        };
    }

    String artifact() {
        return "io.ternmq:" + artifact;
    }

    /**
     * Loads the engine by class name, or returns empty. This fallback is needed for fat jars, in which one engine's
     * {@link java.util.ServiceLoader} file often overwrites the file of another engine.
     */
    Optional<EngineProvider> find() {
        return ServiceProviders.named(provider, EngineProvider.class);
    }
}
