package io.ternmq.web;

import at.favre.lib.crypto.bcrypt.BCrypt;
import at.favre.lib.crypto.bcrypt.LongPasswordStrategies;
import io.ternmq.protocol.access.PasswordHashing;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;

/**
 * Hashes passwords with bcrypt, which needs little memory even with many concurrent logins. Long passwords are
 * pre-hashed instead of truncated.
 */
public final class Bcrypt implements PasswordHashing {
    /** About 60 ms per hash. */
    private static final int COST = 10;

    private static final BCrypt.Version VERSION = BCrypt.Version.VERSION_2A;

    @Override
    public String hash(String password) {
        byte[] hash = BCrypt.with(VERSION, new SecureRandom(), LongPasswordStrategies.hashSha512(VERSION))
                .hash(COST, password.toCharArray());
        return new String(hash, StandardCharsets.US_ASCII);
    }

    @Override
    public boolean matches(String password, String hash) {
        return BCrypt.verifyer(VERSION, LongPasswordStrategies.hashSha512(VERSION))
                .verify(password.toCharArray(), hash.toCharArray())
                .verified;
    }
}
