package io.ternmq.protocol.access;

/** Hashes passwords slowly enough to resist brute force. Thread-safe; too slow for event loops. */
public interface PasswordHashing {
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
