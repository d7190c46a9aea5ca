package io.ternmq.registry;

import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

enum RegistryKind {
    CONSUL(8_500),
    ETCD(2_379),
    ZOOKEEPER(2_181),
    NACOS(8_848);

    private final int port;

    RegistryKind(int port) {
        this.port = port;
    }

    int port() {
        return port;
    }

    /**
     * Creates a client without connecting.
     *
     * @param timeToLive matters only for registration
     * @throws IllegalArgumentException as {@link #check} does
     */
    Registry open(ServiceAddress address, RegistryAccess access, Duration timeToLive) {
        check(access);
        return switch (this) {
            case CONSUL ->
                new ConsulRegistry(new RegistryHttp(address.servers(), access), address.service(), access, timeToLive);
            case ETCD ->
                new EtcdRegistry(new RegistryHttp(address.servers(), access), address.service(), access, timeToLive);
            case ZOOKEEPER -> new ZooKeeperRegistry(address, access, timeToLive);
            case NACOS -> new NacosRegistry(new RegistryHttp(address.servers(), access), address, access, timeToLive);
        };
    }

    /** @throws IllegalArgumentException if the credentials have the wrong form, or a client library is missing */
    void check(RegistryAccess access) {
        if (!access.credentials().matches(this == CONSUL ? "[ -~]*" : "|[^:\\p{Cntrl}]+:\\P{Cntrl}*")) {
            throw new IllegalArgumentException(RegistryAccess.CREDENTIALS + ": malformed (expected: one line with "
                    + (this == CONSUL ? "a token" : "USER:PASSWORD") + " for " + scheme() + "://)");
        }
        if (this == ZOOKEEPER) {
            try {
                var _ = Class.forName("org.apache.zookeeper.ZooKeeper", false, RegistryKind.class.getClassLoader());
            } catch (ClassNotFoundException missing) {
                throw new IllegalArgumentException(
                        "zookeeper://: ZooKeeper's client is missing; add org.apache.zookeeper:zookeeper 3.9 to the class path",
                        missing);
            }
        }
    }

    String scheme() {
        return name().toLowerCase(Locale.ROOT);
    }

    static Optional<RegistryKind> of(String scheme) {
        return Stream.of(values()).filter(kind -> kind.scheme().equals(scheme)).findFirst();
    }
}
