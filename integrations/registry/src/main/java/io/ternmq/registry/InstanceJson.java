package io.ternmq.registry;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** A server's entry in etcd and ZooKeeper: {@code {"Op": 0, "Addr": "HOST:PORT", "Metadata": {…}}}. */
final class InstanceJson {

    private static final String READY = "ready";

    private InstanceJson() {}

    static String write(ServiceInstance instance) {
        Map<String, String> metadata = new TreeMap<>(instance.metadata());
        metadata.put(READY, Boolean.toString(instance.isReady()));
        return JsonTree.write(new TreeMap<>(Map.of("Op", 0, "Addr", instance.address(), "Metadata", metadata)));
    }

    /** Returns empty for a value that does not describe a server. */
    static Optional<ServiceInstance> read(String json) {
        try {
            RegistryJson value = RegistryJson.read(json);
            String address = value.text("Addr");
            int colon = address.lastIndexOf(':');
            Map<String, String> metadata = value.get("Metadata").texts();
            return Optional.of(new ServiceInstance(
                    address.substring(0, colon).replaceAll("[\\[\\]]", ""),
                    Integer.parseInt(address.substring(colon + 1)),
                    !"false".equals(metadata.remove(READY)),
                    metadata));
        } catch (IOException | IllegalArgumentException | StringIndexOutOfBoundsException malformed) {
            return Optional.empty();
        }
    }
}
