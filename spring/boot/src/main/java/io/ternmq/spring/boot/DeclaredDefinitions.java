package io.ternmq.spring.boot;

import io.ternmq.Declaration;
import io.ternmq.Definitions;
import io.ternmq.TernMQ;
import io.ternmq.admin.text.TextFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.context.ApplicationContext;
import org.springframework.core.io.Resource;

/**
 * Declares the application's {@link Definitions} beans and files in its default queue. It does so once the singletons
 * exist, which is before any listener starts.
 */
final class DeclaredDefinitions implements SmartInitializingSingleton, DisposableBean {

    /** Used if they exist, and no locations are configured. */
    static final List<String> DEFAULT_FILES = List.of("ternmq-definitions.yaml", "ternmq-definitions.yml");

    private final ApplicationContext context;
    private final TernMQProperties.Declared properties;
    private @Nullable Declaration declaration;

    DeclaredDefinitions(ApplicationContext context, TernMQProperties.Declared properties) {
        this.context = context;
        this.properties = properties;
    }

    @Override
    public void afterSingletonsInstantiated() {
        if (!properties.enabled()) {
            return;
        }
        // A child context must not declare its parent's beans as if they were all.
        boolean hasBeans = context.getBeanNamesForType(Definitions.class).length > 0;
        Stream<Definitions> beans =
                hasBeans ? context.getBeanProvider(Definitions.class).orderedStream() : Stream.empty();
        // Files come last, so that they can adapt the code to an environment.
        Stream.concat(beans, files().map(this::read))
                .reduce(Definitions::and)
                .ifPresent(all ->
                        declaration = context.getBean(TernMQ.class).admin().declare(owner(), all));
    }

    private Stream<Resource> files() {
        if (properties.locations().isEmpty()) {
            return DEFAULT_FILES.stream()
                    .map(name -> context.getResource("classpath:" + name))
                    .filter(Resource::exists);
        }
        return properties.locations().stream().flatMap(this::find);
    }

    private Stream<Resource> find(String location) {
        try {
            Resource[] found = context.getResources(location);
            if (found.length == 0) {
                throw new IOException("no such files");
            }
            return Stream.of(found).sorted(Comparator.comparing(file -> String.valueOf(file.getFilename())));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(
                    "ternmq.definitions.locations: " + location + ": " + unreadable.getMessage(), unreadable);
        }
    }

    private Definitions read(Resource file) {
        try (InputStream in = file.getInputStream()) {
            return Definitions.EMPTY.text(
                    file.getDescription(),
                    TextFile.read(in),
                    name -> Optional.ofNullable(context.getEnvironment().getProperty(name)));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(file.getDescription() + ": " + unreadable.getMessage(), unreadable);
        }
    }

    /** Has no fallback, because two applications with the same owner would delete each other's schedules. */
    private String owner() {
        String owner = properties.owner() != null
                ? properties.owner()
                : context.getEnvironment().getProperty("spring.application.name", "");
        if (owner.isBlank()) {
            throw new IllegalStateException(
                    "spring.application.name: missing (expected: it, or ternmq.definitions.owner, as the owner of the definitions)");
        }
        return owner;
    }

    @Override
    public void destroy() {
        if (declaration != null) {
            declaration.close();
        }
    }
}
