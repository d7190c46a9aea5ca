package io.ternmq.broker.account;

import io.ternmq.broker.catalog.Catalog;
import io.ternmq.broker.catalog.SettingKey;
import io.ternmq.broker.command.Refusal;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.record.SettingPut;
import io.ternmq.protocol.message.HostAddress;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Says who a client is. While no login is asked for, everybody is {@link Principal#ANONYMOUS}, whatever he says. What changes in the log counts
 * from the next request on. Thread-safe; only {@link #login} takes long.
 */
public final class Authentication {
    /** There is a user, so that a login is asked for. */
    static final SettingKey HAS_USERS = new SettingKey(SettingKey.ACCOUNT_STATE, "has-users");

    /** By which a node knows whether its key is the one that secrets were encrypted with. */
    static final SettingKey KEY_FINGERPRINT = new SettingKey(SettingKey.ACCOUNT_STATE, "key-fingerprint");

    /** By which the shards of a cluster know each other. */
    private static final SettingKey SHARD_SECRET = new SettingKey(SettingKey.ACCOUNT_STATE, "shard-secret");

    private static final String A_TOKEN = "(token)";
    private static final String SIGNATURE = "HmacSHA1"; // what clients of RocketMQ use
    private static final Logger LOG = LoggerFactory.getLogger(Authentication.class);

    private volatile Supplier<Catalog> catalog;
    private final EpochClock clock;
    private final Attempts attempts;
    private final Authorizer authorizer = new Authorizer(this);
    private final Map<String, Known> known = new ConcurrentHashMap<>();
    private volatile AccessMode mode = AccessMode.AUTO;
    private volatile SecretKeys keys = SecretKeys.NONE;
    private volatile PasswordHashing hashing = PasswordHashing.NONE;

    /**
     * @param catalog has the users
     * @param clock by which tokens end
     */
    public Authentication(Catalog catalog, EpochClock clock) {
        this.catalog = () -> catalog;
        this.clock = clock;
        this.attempts = new Attempts(clock);
    }

    /** Returns the check of outgoing messages against these users' current rights. */
    public Authorizer authorizer() {
        return authorizer;
    }

    /** @return who tried, and failed */
    public Attempts attempts() {
        return attempts;
    }

    /** A server begins: before its ports are open. */
    public void configure(AccessMode newMode, SecretKeys newKeys, PasswordHashing newHashing) {
        hashing = newHashing;
        mode = newMode;
        keys = newKeys;
    }

    /** Another shard has the users. Before its ports are open. */
    public void usersOf(Supplier<Catalog> other) {
        catalog = other;
    }

    /** @return why the secrets of users cannot be read here, so that nobody can sign; null when they can, or there are none */
    public @Nullable String keyProblem() {
        String fingerprint = catalog.get().setting(KEY_FINGERPRINT);
        byte[] key = keys.find();
        if (fingerprint == null || (key.length > 0 && fingerprint.equals(new SecretBox(key).fingerprint()))) {
            return null;
        }
        return "key file: " + (key.length == 0 ? "missing" : "another one")
                + " (expected: the one that users' secrets were encrypted with, which all nodes of a cluster need)";
    }

    /** @return why logins would fail after a failover; null when they would not, as far as is known */
    public @Nullable String keyProblemOfOtherNodes() {
        return keys.problemOfOtherNodes();
    }

    /** The key file may be copied to a node while it runs. */
    private void retryUnreadableSecret(String name) {
        Known user = known.get(name);
        if (user != null && user.secret.length == 0 && user.account.sealedSecret() != null && keyProblem() == null) {
            known.remove(name, user);
        }
    }

    /** @return what the shards of the cluster sign with when they ask each other; null while there is none */
    public @Nullable String shardSecret() {
        return catalog.get().setting(SHARD_SECRET);
    }

    /** @return keeps a new {@link #shardSecret} in the first shard */
    public SettingPut newShardSecret() {
        return new SettingPut(SHARD_SECRET, Secrets.random());
    }

    /** @return decides what changes with a user */
    public AccountRecords records() {
        return new AccountRecords(keys, hashing, clock, () -> catalog.get().setting(KEY_FINGERPRINT));
    }

    /** @return whether clients have to say who they are */
    public boolean isRequired() {
        return switch (mode) {
            case AUTO -> catalog.get().setting(HAS_USERS) != null;
            case REQUIRED -> true;
            case OFF -> false;
        };
    }

    /** @return when clients have to say who they are */
    public AccessMode mode() {
        return mode;
    }

    /** @return who does not say who he is */
    public Principal anonymous() {
        return isRequired() ? Principal.STRANGER : Principal.ANONYMOUS;
    }

    /**
     * Knows a client by a signature that was made with the user's secret.
     *
     * @param from where the client is
     * @param name of the user, also called access key
     * @param signature HMAC with SHA-1
     * @param content hands over what was signed
     * @throws RefusedException when it is not the user's signature, or there is no such user
     */
    public Principal signedBy(HostAddress from, String name, byte[] signature, Consumer<Mac> content) {
        if (!isRequired()) {
            return Principal.ANONYMOUS;
        }
        attempts.admit(from, name);
        retryUnreadableSecret(name);
        Known user = find(name);
        if (user != null && user.hasSigned(signature, content)) {
            attempts.succeeded(from, name);
            return user.principal();
        }
        throw failed(
                from,
                name,
                "the signature of user '" + name
                        + "' is wrong (expected: a user that exists, and the secret of that user)");
    }

    /**
     * Knows a person by password, or an application by its secret. May take a tenth of a second: not in an event loop.
     *
     * @param from where the client is
     * @throws RefusedException when they do not belong together
     */
    public Principal login(HostAddress from, String name, String password) {
        if (!isRequired()) {
            return Principal.ANONYMOUS;
        }
        attempts.admit(from, name);
        retryUnreadableSecret(name);
        Known user = find(name);
        if (user != null && user.hasPassword(password, hashing)) {
            attempts.succeeded(from, name);
            return user.principal();
        }
        throw failed(from, name, "user or password is wrong");
    }

    /**
     * Knows a program by its token.
     *
     * @param from where the client is
     * @throws RefusedException when it stands for nobody, or has ended
     */
    public Principal byToken(HostAddress from, String token) {
        if (!isRequired()) {
            return Principal.ANONYMOUS;
        }
        attempts.admit(from, A_TOKEN);
        String digest = Secrets.digest(token);
        SettingKey key = Token.key(digest);
        String text = catalog.get().setting(key);
        if (text != null) {
            Token found = Token.parse(digest, text);
            Known user = clock.time() < found.expiresMs() ? find(found.user()) : null;
            if (user != null) {
                attempts.succeeded(from, A_TOKEN);
                return user.principal().with(new Principal.TokenLogin(key, found.expiresMs()));
            }
        }
        throw failed(from, A_TOKEN, "the token is wrong or has ended");
    }

    /**
     * Looks again who somebody is that has logged in before, such as by a session of the console.
     *
     * @return who he is now; {@link Principal#STRANGER} when there is no such user any more
     */
    public Principal again(String name) {
        if (!isRequired()) {
            return Principal.ANONYMOUS;
        }
        Known user = find(name);
        return user == null ? Principal.STRANGER : user.principal();
    }

    /** Implements {@link Authorizer#current}. */
    Principal refresh(Principal login) {
        if (login.name().isEmpty()) {
            return login == Principal.ANONYMOUS ? anonymous() : login;
        }
        Known user = find(login.name());
        Principal.TokenLogin token = login.token();
        if (user == null || (token != null && !isValid(token))) {
            return Principal.STRANGER;
        }
        Principal now = user.principal();
        if (now.hasSameVersion(login)) {
            return login;
        }
        if (!now.identity().equals(login.identity())) {
            return Principal.STRANGER;
        }
        return token == null ? now : now.with(token);
    }

    private boolean isValid(Principal.TokenLogin token) {
        return clock.time() < token.expiresMs() && catalog.get().setting(token.key()) != null;
    }

    boolean exists(String name) {
        return catalog.get().setting(Account.key(name)) != null;
    }

    /** What is no name is not remembered as one: it may be anything. */
    private RefusedException failed(HostAddress from, String name, String detail) {
        attempts.failed(from, Account.isName(name) || name.equals(A_TOKEN) ? name : "?");
        return new RefusedException(Refusal.UNAUTHENTICATED, detail);
    }

    /** @return the user as he is now; null where there is none, or he may do nothing */
    private @Nullable Known find(String name) {
        Known before = known.get(name);
        String text = catalog.get().setting(before == null ? Account.key(name) : before.key);
        if (text == null) {
            if (before != null) {
                known.remove(name, before);
            }
            return null;
        }
        if (before != null && before.text.equals(text)) { // the same object, as long as nobody changed it
            return before.account.enabled() ? before : null;
        }
        Known now = new Known(name, text, this::secret);
        known.put(name, now);
        return now.account.enabled() ? now : null;
    }

    private byte[] secret(Account account) {
        byte[] key = keys.find();
        if (account.sealedSecret() == null || key.length == 0) {
            if (account.sealedSecret() != null) {
                LOG.error("The secret of user {} cannot be read: the key file is missing", account.name());
            }
            return new byte[0];
        }
        try {
            return new SecretBox(key).open(account.name(), account.sealedSecret());
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            LOG.error(
                    "The secret of user {} cannot be read: it was encrypted with another key file than this server's",
                    account.name());
            return new byte[0];
        }
    }

    /** Reads the secret of a user. */
    private interface SecretReader {
        byte[] secret(Account account);
    }

    /** A user with what is worked out once for each version of him. Thread-safe. */
    private static final class Known {
        private final SettingKey key;
        private final String text;
        private final Account account;
        private final Principal principal;
        private final byte[] secret;
        private final @Nullable Mac prototype;
        /** Digest of a password that was right: who says it with each request is not kept waiting each time. */
        private volatile byte[] rightPassword = new byte[0];

        Known(String name, String text, SecretReader reader) {
            this.key = Account.key(name);
            this.text = text;
            this.account = Account.parse(name, text);
            this.principal = new Principal(name, account.createdMs(), account.role(), account.grants());
            this.secret = reader.secret(account);
            this.prototype = secret.length == 0 ? null : mac(secret);
        }

        private static Mac mac(byte[] secret) {
            try {
                Mac mac = Mac.getInstance(SIGNATURE);
                mac.init(new SecretKeySpec(secret, SIGNATURE));
                return mac;
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException(SIGNATURE, e);
            }
        }

        Principal principal() {
            return principal;
        }

        /** Who has no secret that can be read has signed nothing. */
        boolean hasSigned(byte[] signature, Consumer<Mac> content) {
            if (prototype == null) {
                return false;
            }
            Mac mac;
            try {
                mac = (Mac) prototype.clone();
            } catch (CloneNotSupportedException e) {
                mac = mac(secret);
            }
            content.accept(mac);
            return Secrets.areEqual(mac.doFinal(), signature);
        }

        boolean hasPassword(String password, PasswordHashing hashing) {
            if (secret.length > 0 && Secrets.areEqual(password.getBytes(StandardCharsets.UTF_8), secret)) {
                return true;
            }
            if (account.passwordHash() == null) {
                return false;
            }
            byte[] digest = Secrets.sha256(text + password); // its text has the salt
            if (Secrets.areEqual(digest, rightPassword)) {
                return true;
            }
            boolean isRight = hashing.matches(password, account.passwordHash());
            if (isRight) {
                rightPassword = digest;
            }
            return isRight;
        }
    }
}
