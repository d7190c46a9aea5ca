package io.ternmq.testserver;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Loads the server from the jars nested in this library. On the application's class path, they would get the versions
 * of its BOM, trigger Spring Boot's auto-configurations and replace its logging configuration. Only SLF4J is shared, so
 * that the server writes to the application's log.
 */
final class ServerClassLoader extends URLClassLoader {
    private static final String BUNDLE = "/META-INF/ternmq-server/";

    /** With the 8 KiB of {@code Files.copy}, the extraction takes 10,000 system calls. */
    private static final int COPY_BYTES = 256 * 1024;

    private static @Nullable ServerClassLoader shared;

    static {
        registerAsParallelCapable();
    }

    private ServerClassLoader(URL[] jars) {
        super("ternmq-server", jars, getPlatformClassLoader());
    }

    /** All servers share one loader, because loading classes is most of the first start. */
    static synchronized ClassLoader shared() {
        if (shared == null) {
            try {
                shared = new ServerClassLoader(extract());
            } catch (IOException e) {
                throw new UncheckedIOException("cannot extract the test server: " + e.getMessage(), e);
            }
        }
        return shared;
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (name.startsWith("io.")) {
            // The JDK has no such package, and asking it costs an exception for each class.
            synchronized (getClassLoadingLock(name)) {
                Class<?> loaded = findLoadedClass(name);
                return loaded == null ? findClass(name) : loaded;
            }
        }
        return name.startsWith("org.slf4j.")
                ? ServerClassLoader.class.getClassLoader().loadClass(name)
                : super.loadClass(name, resolve);
    }

    private static URL[] extract() throws IOException {
        List<String> names;
        try (InputStream index = open("index")) {
            names = new String(index.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
        }
        Path directory = Files.createTempDirectory("ternmq-test-server-");
        // Runs after all shutdown hooks. Spring's hook stops the servers of cached contexts, which loads classes.
        directory.toFile().deleteOnExit();
        byte[] buffer = new byte[COPY_BYTES];
        List<URL> jars = new ArrayList<>();
        for (String name : names) {
            Path jar = directory.resolve(name);
            jar.toFile().deleteOnExit();
            try (InputStream content = open(name);
                    OutputStream file = Files.newOutputStream(jar)) {
                for (int read = content.read(buffer); read >= 0; read = content.read(buffer)) {
                    file.write(buffer, 0, read);
                }
            }
            // Jars are searched in order, and most classes come from ours.
            jars.add(name.startsWith("ternmq-") ? 0 : jars.size(), jar.toUri().toURL());
        }
        return jars.toArray(URL[]::new);
    }

    private static InputStream open(String name) throws IOException {
        InputStream content = ServerClassLoader.class.getResourceAsStream(BUNDLE + name);
        if (content == null) {
            throw new IOException(BUNDLE + name + " is missing (expected: the packaged jar of ternmq-test-server)");
        }
        return content;
    }
}
