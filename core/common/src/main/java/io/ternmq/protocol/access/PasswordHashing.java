package io.ternmq.protocol.access;

/** Hashes passwords slowly enough to resist brute force. Thread-safe; too slow for event loops. */
public interface PasswordHashing {
    /** How many hashes a protocol runs at once. A large machine keeps a core for its messages. */
    int PARALLEL_MAX = Math.max(2, Runtime.getRuntime().availableProcessors() - 1);

    /** Returns the hash, with its salt and cost, as a string. */
    String hash(String password);

    boolean matches(String password, String hash);

    /** For brokers that store no users. */
    PasswordHashing NONE = new PasswordHashing() {
        @Override
        public String hash(String password) {
            throw new IllegalArgumentException("password: not supported by this broker; use a server with users");
        }

        @Override
        public boolean matches(String password, String hash) {
            return false;
        }
    };
}
