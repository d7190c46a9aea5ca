package io.ternmq.server.registry;

import io.ternmq.tls.PemFiles;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** A registry that a test can stop and restart. */
public interface RegistryFixture extends AutoCloseable {

    enum Kind {
        CONSUL,
        ETCD,
        ZOOKEEPER,
        NACOS_2,
        NACOS_3,
        /** The one at {@code NACOS_ADDRESS}. */
        REAL_NACOS;

        /** @param pem if not null, the address is that of a TLS port with this certificate */
        public RegistryFixture start(Path folder, @Nullable PemFiles pem) throws Exception {
            RegistryFixture registry =
                    compareTo(NACOS_2) < 0 ? new RegistryProcess(this, folder, pem) : new NacosStub(this, pem);
            try {
                registry.startEmpty();
            } catch (Exception | AssertionError failure) {
                registry.close();
                throw failure;
            }
            return registry;
        }
    }

    /** Returns the address of a service or key. */
    String address(String name);

    /** Makes everybody log in. */
    void secure() throws Exception;

    /** Returns what {@code registry.credentials} needs now; empty if nothing. */
    String credentials();

    void put(String key, String text) throws Exception;

    /** Starts it at its address, with no data. */
    void startEmpty() throws IOException;

    void kill();

    @Override
    default void close() {
        kill();
    }
}
