package io.ternmq.contract.model;

import io.ternmq.Credentials;
import io.ternmq.TernMQ;
import io.ternmq.fixtures.LastRelease;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An instance of the last release, in a class loader of its own. It sends nothing, but relays and maintains the tables. */
final class OlderInstance implements AutoCloseable {

    private static @Nullable ClassLoader release;

    private final AutoCloseable mq;

    OlderInstance(Run run) throws Exception {
        ClassLoader loader = release();
        Thread thread = Thread.currentThread();
        ClassLoader own = thread.getContextClassLoader();
        thread.setContextClassLoader(loader);
        try {
            mq = open(run, loader);
        } finally {
            thread.setContextClassLoader(own);
        }
    }

    private static AutoCloseable open(Run run, ClassLoader loader) throws Exception {
        String database = run.target.databaseUrl();
        Object builder = loader.loadClass(TernMQ.class.getName())
                .getMethod("at", String.class)
                .invoke(null, run.hasServer() ? run.server().address() : database);
        Class<?> type = builder.getClass();
        Map<String, String> settings = run.settings(run.user());
        if (run.hasServer()) {
            type.getMethod("outbox", Object.class).invoke(builder, database);
            settings.putAll(run.target.outboxSettings());
            Credentials login = run.server().credentials(run.user()).orElse(null);
            if (login != null) {
                Class<?> credentials = loader.loadClass(Credentials.class.getName());
                type.getMethod("credentials", credentials)
                        .invoke(
                                builder,
                                credentials
                                        .getConstructor(String.class, String.class)
                                        .newInstance(login.accessKey(), login.secretKey()));
            }
        } else {
            settings.put("beat", "2s");
        }
        for (var setting : settings.entrySet()) {
            type.getMethod("set", String.class, String.class).invoke(builder, setting.getKey(), setting.getValue());
        }
        return (AutoCloseable) type.getMethod("open").invoke(builder);
    }

    private static synchronized ClassLoader release() throws Exception {
        if (release == null) {
            Path lib = LastRelease.directory().resolve("lib");
            List<URL> jars = new ArrayList<>();
            try (Stream<Path> files = Files.list(lib)) {
                for (Path jar : files.toList()) {
                    jars.add(jar.toUri().toURL());
                }
            }
            List<Class<?>> drivers =
                    List.of(org.postgresql.Driver.class, org.mariadb.jdbc.Driver.class, com.mysql.cj.jdbc.Driver.class);
            drivers.forEach(driver ->
                    jars.add(driver.getProtectionDomain().getCodeSource().getLocation()));
            var loader = new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
            for (Class<?> driver : drivers) {
                Class.forName(driver.getName(), true, loader);
            }
            release = loader;
        }
        return release;
    }

    @Override
    public void close() {
        try {
            mq.close();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }
}
