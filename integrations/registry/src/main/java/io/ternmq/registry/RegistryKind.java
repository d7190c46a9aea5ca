package io.ternmq.registry;

import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** The supported registries, with their default ports. */
enum RegistryKind {
    CONSUL(8_500) {
        @Override
        Registry open(ServiceAddress address, RegistryAccess access, Duration timeToLive) {
            return new ConsulRegistry(
                    new RegistryHttp(address.servers(), access), address.service(), access, timeToLive);
        }
    },
    ETCD(2_379) {
        @Override
        Registry open(ServiceAddress address, RegistryAccess access, Duration timeToLive) {
            return new EtcdRegistry(new RegistryHttp(address.servers(), access), address.service(), access, timeToLive);
        }
    };

    private final int port;

    RegistryKind(int port) {
        this.port = port;
    }

    int port() {
        return port;
    }

    /** Creates a client without connecting. */
    abstract Registry open(ServiceAddress address, RegistryAccess access, Duration timeToLive);

    String scheme() {
        return name().toLowerCase(Locale.ROOT);
    }

    static Optional<RegistryKind> of(String scheme) {
        return Stream.of(values()).filter(kind -> kind.scheme().equals(scheme)).findFirst();
    }
}
