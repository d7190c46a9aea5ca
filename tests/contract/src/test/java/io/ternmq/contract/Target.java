package io.ternmq.contract;

import io.ternmq.TernMQ;
import io.ternmq.TernMQBuilder;
import io.ternmq.runtime.EngineMQ;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The queue on which one {@link Program} runs. It opens instances, and lets them die. */
final class Target implements AutoCloseable {

    enum Setup {
        MEMORY("mem:"),
        FILE("file:"),
        SERVER("tern://"),
        SHARDED("tern://"),
        OUTBOX("tern://"),
        POSTGRESQL("jdbc:"),
        MARIADB("jdbc:"),
        MYSQL("jdbc:");

        final String scheme;

        Setup(String scheme) {
            this.scheme = scheme;
        }
    }

    /** An open instance, which stands for a process. */
    final class Instance {
        final TernMQ mq;
        private final @Nullable Link link;

        private Instance(TernMQ mq, @Nullable Link link) {
            this.mq = mq;
            this.link = link;
        }

        /** Nothing that the instance does afterwards reaches the queue. It hands nothing over, and releases nothing. */
        void crash() {
            if (link != null) {
                link.close();
            }
            if (setup == Setup.FILE) {
                data = snapshot(data, folder.resolve("data" + remains.size()));
            } else if (setup.scheme.equals("tern://")) {
                EngineMQ.engineOf(mq).close();
            }
            open.remove(this);
            remains.add(this);
        }

        void close() {
            open.remove(this);
            try (link) {
                mq.close();
            }
        }
    }

    final Setup setup;
    final Path folder;

    /** Unique within the queue, and no part of another's. */
    final String name;

    private final Supplier<TernMQBuilder> server;
    private final @Nullable String databaseUrl;
    private final Set<EngineFeature> features;
    private final List<Instance> open = new ArrayList<>();
    private final List<Instance> remains = new ArrayList<>();
    private Path data;
    private int instanceCount;

    /** @param databaseUrl of the queue or the outbox; null if sends cannot join transactions */
    Target(Setup setup, int number, Path folders, Supplier<TernMQBuilder> server, @Nullable String databaseUrl) {
        this.setup = setup;
        this.name = "run" + number + 'x';
        this.folder = folders.resolve(name);
        this.server = server;
        this.databaseUrl = databaseUrl;
        this.features = EngineFeature.documentedFor(setup.scheme);
        this.data = folder.resolve("data");
    }

    boolean has(EngineFeature feature) {
        return features.contains(feature);
    }

    /** Returns whether the messages outlive an instance. */
    boolean isDurable() {
        return setup != Setup.MEMORY;
    }

    boolean hasDatabase() {
        return databaseUrl != null;
    }

    /** Opens a connection whose transactions sends can join. */
    Connection connect() throws SQLException {
        Connection connection = DriverManager.getConnection(Objects.requireNonNull(databaseUrl));
        connection.setAutoCommit(false);
        return connection;
    }

    Instance open() {
        return open(UnaryOperator.identity());
    }

    Instance open(UnaryOperator<TernMQBuilder> settings) {
        Link link = databaseUrl == null ? null : new Link(databaseUrl);
        String url = link == null ? "" : link.url();
        TernMQBuilder builder = switch (setup) {
            case MEMORY -> TernMQ.at("mem:");
            case FILE -> TernMQ.at("file:" + data).set("segment.size", "8MiB");
            case SERVER, SHARDED -> server.get();
            case OUTBOX ->
                server.get()
                        .outbox(url)
                        // Runs that shared the tables would relay for each other, and so share their crashes.
                        .set("outbox.prefix", name + "_")
                        .set("outbox.name", "outbox" + name)
                        .set("outbox.beat", "2s");
            case POSTGRESQL, MARIADB, MYSQL ->
                TernMQ.at(url).set("prefix", "model_").set("beat", "2s");
        };
        var instance = new Instance(
                settings.apply(builder.instance(name + '-' + instanceCount++)).open(), link);
        open.add(instance);
        return instance;
    }

    /** Copies a data directory that is in use. The log comes last, so that nothing refers to a part that it lacks. */
    private static Path snapshot(Path from, Path to) {
        try (Stream<Path> files = Files.walk(from)) {
            Comparator<Path> order = Comparator.comparing(
                            (Path file) -> !file.toString().contains("checkpoint"))
                    .thenComparing(file -> file.getParent().endsWith("log"));
            for (Path file : files.filter(Files::isRegularFile).sorted(order).toList()) {
                Path copy = to.resolve(from.relativize(file));
                Files.createDirectories(copy.getParent());
                Files.copy(file, copy);
            }
            return to;
        } catch (NoSuchFileException | UncheckedIOException renamedMeanwhile) {
            return snapshot(from, to.resolveSibling(to.getFileName() + "+"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        List.copyOf(open).forEach(Instance::close);
        remains.forEach(Instance::close);
        if (Files.exists(folder)) {
            try (Stream<Path> files = Files.walk(folder)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }
}
