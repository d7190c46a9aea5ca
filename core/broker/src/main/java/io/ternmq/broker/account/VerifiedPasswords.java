package io.ternmq.broker.account;

import io.ternmq.admin.problem.LimitKind;
import io.ternmq.protocol.access.PasswordHashing;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateTable;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Remembers the passwords that have passed the slow hash, as fast digests. These never reach a disk. Nodes exchange them
 * encrypted, so that a fleet's hashes are not repeated after a failover or a rolling restart. A digest belongs to one
 * stored hash, so one that arrives late cannot bring back an old password. Thread-safe.
 */
public final class VerifiedPasswords {
    private static final int COUNT_MAX = LimitKind.USERS.max() + LimitKind.USERS.max() / 10;
    private static final String CONTEXT = "nodes/passwords";

    private final Supplier<StateTable> state;

    /** By the {@link #id} of the stored hash. */
    private final Map<Long, byte[]> digests = new ConcurrentHashMap<>();

    VerifiedPasswords(Supplier<StateTable> state) {
        this.state = state;
    }

    boolean contains(String hash) {
        return digests.containsKey(id(hash));
    }

    /** A wrong password always takes the slow hash, so guessing gets no faster. */
    boolean matches(String password, String hash, PasswordHashing hashing) {
        if (Secrets.areEqual(digest(password, hash), digests.getOrDefault(id(hash), new byte[0]))) {
            return true;
        }
        boolean matches = hashing.matches(password, hash);
        if (matches) {
            remember(password, hash);
        }
        return matches;
    }

    /** Returns a hashing that also remembers each new password, whose first login then takes no second hash. */
    PasswordHashing remembering(PasswordHashing slow) {
        return new PasswordHashing() {
            @Override
            public String hash(String password) {
                String hash = slow.hash(password);
                remember(password, hash);
                return hash;
            }

            @Override
            public boolean matches(String password, String hash) {
                return VerifiedPasswords.this.matches(password, hash, slow);
            }
        };
    }

    private void remember(String password, String hash) {
        digests.put(id(hash), digest(password, hash));
        if (digests.size() > COUNT_MAX) {
            digests.keySet().retainAll(currentIds());
        }
    }

    private static byte[] digest(String password, String hash) {
        return Secrets.sha256(hash + " " + password); // the hash contains the salt
    }

    /** Returns a number that is equal on nodes that know the same passwords, and reveals none. */
    public long summary() {
        return digests.keySet().stream().mapToLong(id -> id).sum();
    }

    /** @param key the content of {@code access.key} */
    public String export(byte[] key) {
        return new SecretBox(key)
                .seal(
                        CONTEXT,
                        digests.entrySet().stream()
                                .map(each -> each.getKey() + " "
                                        + Base64.getEncoder().encodeToString(each.getValue()))
                                .collect(Collectors.joining("\n")));
    }

    /**
     * Adds another node's {@link #export}, and forgets the passwords that have changed.
     *
     * @throws GeneralSecurityException if it was made with another key
     */
    public void merge(String exported, byte[] key) throws GeneralSecurityException {
        new String(new SecretBox(key).open(CONTEXT, exported), StandardCharsets.UTF_8)
                .lines()
                .map(line -> line.split(" ", 2))
                .forEach(words -> digests.putIfAbsent(
                        Long.valueOf(words[0]), Base64.getDecoder().decode(words[1])));
        digests.keySet().retainAll(currentIds());
    }

    private Set<Long> currentIds() {
        StateTable table = state.get();
        Set<Long> ids = new HashSet<>();
        for (StateKey<Account> key : table.keys(AccountRecords.USERS)) {
            Account account = table.get(key);
            if (account != null && account.passwordHash() != null) {
                ids.add(id(account.passwordHash()));
            }
        }
        return ids;
    }

    private static long id(String hash) {
        return ByteBuffer.wrap(Secrets.sha256(hash)).getLong();
    }
}
