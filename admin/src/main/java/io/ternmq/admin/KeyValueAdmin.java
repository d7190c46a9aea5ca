package io.ternmq.admin;

import java.util.Map;
import java.util.Optional;

/** Strings that tools store by namespace: RocketMQ's KV config. The server's own namespaces are rejected. */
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
