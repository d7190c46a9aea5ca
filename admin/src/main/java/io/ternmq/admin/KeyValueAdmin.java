package io.ternmq.admin;

import java.util.Map;
import java.util.Optional;

/**
 * A key-value store for tools, like RocketMQ's KV config. Keys are grouped in namespaces. Access to the server's
 * internal namespaces is rejected.
 */
public interface KeyValueAdmin {
    /** Returns a namespace's entries, sorted by key. */
    Map<String, String> list(String namespace);

    Optional<String> get(String namespace, String key);

    @Audited(
            value = "key-value set",
            parameters = {"namespace", "subject", "value"})
    void put(String namespace, String key, String value);

    /** Returns whether the key existed. */
    @Audited(
            value = "key-value delete",
            parameters = {"namespace", "subject"})
    boolean remove(String namespace, String key);
}
