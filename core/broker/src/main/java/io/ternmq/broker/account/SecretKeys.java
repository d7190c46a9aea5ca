package io.ternmq.broker.account;

import io.ternmq.broker.catalog.Catalog;
import org.jspecify.annotations.Nullable;

/** Keeps the key that users' secrets are encrypted with: not in the log, where the secrets are. Thread-safe. */
public interface SecretKeys {
    /** The bytes of a key. */
    int KEY_BYTES = 32;

    /** @return the key; empty where there is none yet */
    byte[] find();

    /** Makes a key, which is kept when this returns. @return the key */
    byte[] make();

    /**
     * Checks that every node of the cluster has the key, before the first user's secret depends on it. May wait for other nodes.
     *
     * @throws io.ternmq.broker.command.RefusedException when one does not; the message says what to copy
     */
    default void requireOnAllNodes() {}

    /** @return which other nodes were last seen without the key, and what to copy; null when none was. Does not block */
    default @Nullable String problemOfOtherNodes() {
        return null;
    }

    /** @return identifies a key without revealing it */
    static String fingerprint(byte[] key) {
        return new SecretBox(key).fingerprint();
    }

    /** @return the fingerprint of the key that users' secrets are encrypted with; null while there is no such secret */
    static @Nullable String fingerprintInUse(Catalog catalog) {
        return catalog.setting(Authentication.KEY_FINGERPRINT);
    }

    /** For queues that have no users of their own. */
    SecretKeys NONE = new SecretKeys() {
        @Override
        public byte[] find() {
            return new byte[0];
        }

        @Override
        public byte[] make() {
            throw new IllegalArgumentException("secret: this queue keeps none (expected: a server's users)");
        }
    };
}
