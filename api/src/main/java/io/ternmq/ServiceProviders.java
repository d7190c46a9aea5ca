package io.ternmq;

import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Loads {@link ServiceLoader} providers with both the thread's context class loader and this library's class loader.
 * Neither suffices alone. The context class loader of a common-pool thread is the system class loader, which cannot
 * see into a Spring Boot jar. This library's class loader may not see the engines in an application server.
 */
final class ServiceProviders {

    private ServiceProviders() {}

    /** Lazily instantiates each provider class once, starting with those of the context class loader. */
    static <T> Stream<T> find(Class<T> type) {
        Set<Class<?>> found = new HashSet<>();
        return loaders()
                .flatMap(loader -> ServiceLoader.load(type, loader).stream())
                .filter(provider -> found.add(provider.type()))
                .map(ServiceLoader.Provider::get);
    }

    /** Instantiates the named class, or returns empty if it is not available. */
    static <T> Optional<T> named(String name, Class<T> type) {
        return loaders()
                .flatMap(loader -> {
                    try {
                        return Stream.of(type.cast(Class.forName(name, true, loader)
                                .getConstructor()
                                .newInstance()));
                    } catch (ReflectiveOperationException missing) {
                        return Stream.empty();
                    }
                })
                .findFirst();
    }

    private static Stream<ClassLoader> loaders() {
        return Stream.of(Thread.currentThread().getContextClassLoader(), ServiceProviders.class.getClassLoader())
                .filter(Objects::nonNull);
    }
}
