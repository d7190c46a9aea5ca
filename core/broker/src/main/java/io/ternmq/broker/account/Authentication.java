package io.ternmq.broker.account;

import io.ternmq.admin.TokenView;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.admin.problem.Limits;
import io.ternmq.protocol.access.AccessMode;
import io.ternmq.protocol.access.AccessRules;
import io.ternmq.protocol.access.Authenticator;
import io.ternmq.protocol.access.IdentityProvider;
import io.ternmq.protocol.access.PasswordHashing;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.access.Quotas;
import io.ternmq.protocol.access.ScramProof;
import io.ternmq.protocol.access.SecretKeys;
import io.ternmq.protocol.access.UserNames;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.protocol.state.StateType;
import io.ternmq.protocol.state.StateValue;
import io.ternmq.shard.catalog.Catalog;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.crypto.Mac;
import javax.naming.InvalidNameException;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Authenticates clients against the users in the state table of the metadata shard, or of a database. */
public final class Authentication implements Authenticator {
    /** Set once a user exists, which makes authentication required. */
    static final StateKey<Boolean> HAS_USERS =
            StateType.of(StateKind.HAS_USERS, Boolean.class).key();

    /** Lets a node verify that its key is the one that encrypted the secrets. */
    static final StateKey<String> KEY_FINGERPRINT =
            StateType.of(StateKind.KEY_FINGERPRINT, String.class).key();

    /** The user name under which failed logins by token are reported. */
    private static final String TOKEN_NAME = "(token)";

    /** How the header of a JSON Web Token begins in Base64. */
    private static final String JWT_PREFIX = "eyJ";

    private static final String WRONG_PASSWORD = "user or password is wrong";
    private static final String WRONG_PROOF =
            "user or secret is wrong (SCRAM needs a user with a secret; use PLAIN for a password)";
    private static final Logger LOG = LoggerFactory.getLogger(Authentication.class);

    private final Supplier<StateTable> state;
    private final EpochClock clock;
    private final Limits limits;
    private final LoginThrottle loginThrottle;
    private final VerifiedPasswords verifiedPasswords;
    private final Authorizer authorizer = new Authorizer(this);
    private final Map<String, CachedUser> cache = new ConcurrentHashMap<>();
    private final ProviderUsers providerUsers;
    private final UnlistedUsers unlistedUsers;

    // Null until they are needed, because an embedded queue opens faster without their classes.
    private volatile @Nullable Quotas quotas;
    private volatile @Nullable CertificateNames certificateNames;

    private volatile @Nullable IdentityProvider provider;
    private volatile AccessMode mode = AccessMode.AUTO;
    private volatile SecretKeys keys = SecretKeys.NONE;
    private volatile PasswordHashing hashing = PasswordHashing.NONE;
    private volatile @Nullable Instant setupTokenCreatedAt;

    /** @param state supplies the committed state */
    public Authentication(Supplier<StateTable> state, EpochClock clock) {
        this.state = state;
        this.clock = clock;
        this.limits = new Limits(clock::time);
        this.loginThrottle = new LoginThrottle(clock, limits.get(LimitKind.FAILED_LOGINS));
        this.providerUsers = new ProviderUsers(state);
        this.unlistedUsers = new UnlistedUsers(state);
        this.verifiedPasswords = new VerifiedPasswords(state);
    }

    public VerifiedPasswords verifiedPasswords() {
        return verifiedPasswords;
    }

    public Authorizer authorizer() {
        return authorizer;
    }

    @Override
    public Quotas quotas() {
        Quotas created = quotas;
        return created == null ? createQuotas() : created;
    }

    private synchronized Quotas createQuotas() {
        Quotas created = quotas;
        if (created == null) {
            created = new Quotas(state, clock, limits);
            quotas = created;
        }
        return created;
    }

    /** Returns the limits on users, tokens, logins and quotas. */
    public Limits limits() {
        return limits;
    }

    public LoginThrottle loginThrottle() {
        return loginThrottle;
    }

    /** Call at startup, before the ports are opened. */
    public void configure(AccessMode newMode, SecretKeys newKeys, PasswordHashing newHashing) {
        AccountRecords.measure(limits, state);
        hashing = newHashing;
        mode = newMode;
        keys = newKeys;
    }

    /** Call at startup, before the ports are opened. */
    public void nameCertificates(CertificateNames names) {
        certificateNames = names;
    }

    /** Also accepts the provider's tokens. Call at startup, before the ports are opened. */
    public void trust(IdentityProvider trusted) {
        provider = trusted;
    }

    @Override
    public @Nullable IdentityProvider provider() {
        return provider;
    }

    /** Returns whether a password is meant as a token, of this server or of the provider. */
    public boolean isToken(String password) {
        return password.startsWith(AccessToken.PREFIX)
                || (provider != null && password.startsWith(JWT_PREFIX) && password.indexOf('.') > 0);
    }

    /**
     * Returns why this node cannot decrypt user secrets, and so cannot verify signatures. Returns null if the node can
     * decrypt them or no secrets are stored.
     */
    public @Nullable String keyProblem() {
        return keyProblem(keys.find());
    }

    private @Nullable String keyProblem(byte[] key) {
        String fingerprint = state.get().get(KEY_FINGERPRINT);
        if (fingerprint == null || (key.length > 0 && fingerprint.equals(new SecretBox(key).fingerprint()))) {
            return null;
        }
        return "key file: " + (key.length == 0 ? "missing" : "a different key")
                + " (expected: the one that users' secrets were encrypted with, which all nodes of a cluster need)";
    }

    /** Returns the fingerprint of the key that the secrets of users or alert channels need; empty if none does. */
    public String neededKeyFingerprint() {
        String ofUsers = state.get().get(KEY_FINGERPRINT);
        if (ofUsers != null) {
            return ofUsers;
        }
        byte[] key = state.get().ids(StateKind.ALERT_CHANNEL).isEmpty() ? new byte[0] : keys.known();
        return key.length == 0 ? "" : keyFingerprint(key);
    }

    /** Returns the key that encrypts the stored secrets. Throws if there are none, or if this node lacks it. */
    public byte[] keyInUse() {
        String problem = neededKeyFingerprint().isEmpty() ? "key file: no secret depends on it" : keyProblem();
        if (problem != null) {
            throw new RejectedException(ErrorCode.ILLEGAL, problem);
        }
        return keys.find();
    }

    /** Returns why logins would fail after a failover; null if no problem is known. */
    public @Nullable String keyProblemOfOtherNodes() {
        return keys.problemOfOtherNodes();
    }

    /**
     * Evicts a user from the cache if decrypting the user's secret failed earlier and the right key is now available.
     * An operator may add the key file while the node is running, and the next check of the problems finds it.
     */
    private void retryUnreadableSecret(String name) {
        CachedUser user = cache.get(name);
        if (user != null
                && user.secrets.isEmpty()
                && user.account.sealedSecret() != null
                && keyProblem(keys.known()) == null) {
            cache.remove(name, user);
        }
    }

    public AccountRecords records() {
        return new AccountRecords(
                limits,
                keys,
                verifiedPasswords.remembering(hashing),
                clock,
                () -> state.get().get(KEY_FINGERPRINT));
    }

    @Override
    public boolean isRequired() {
        return switch (mode) {
            case AUTO -> state.get().contains(HAS_USERS);
            case REQUIRED -> true;
            case OFF -> false;
        };
    }

    @Override
    public boolean isOff() {
        return mode == AccessMode.OFF;
    }

    @Override
    public Principal anonymous() {
        return isRequired() ? Principal.UNAUTHENTICATED : Principal.ANONYMOUS;
    }

    @Override
    public Principal signedBy(HostAddress from, String name, byte[] signature, Consumer<Mac> content) {
        if (!isRequired()) {
            return Principal.ANONYMOUS;
        }
        loginThrottle.admit(from, name);
        retryUnreadableSecret(name);
        CachedUser user = find(name);
        List<UserSecret> secrets = validSecrets(user);
        for (int i = 0; i < secrets.size(); i++) {
            if (secrets.get(i).hasSigned(signature, content)) {
                loginThrottle.succeeded(from, name);
                return secrets.get(i).principal();
            }
        }
        rejectIfExpired(from, name, user, secret -> secret.hasSigned(signature, content));
        throw failed(
                from,
                name,
                LoginThrottle.NO_DIGEST,
                "the signature of user '" + name
                        + "' is wrong (expected: a user that exists, and the secret of that user)");
    }

    @Override
    public Principal login(HostAddress from, String name, String password) {
        if (!isRequired()) {
            return Principal.ANONYMOUS;
        }
        retryUnreadableSecret(name);
        CachedUser user = find(name);
        // The digest changes with the account, so a password that has become right is checked again.
        long digest = ByteBuffer.wrap(Secrets.sha256(
                        (user == null ? "" : credentials(user.account) + user.secrets.size()) + password))
                .getLong();
        if (loginThrottle.isRepeated(from, name, digest)) {
            throw new RejectedException(ErrorCode.UNAUTHENTICATED, passwordProblem(name, user, password));
        }
        loginThrottle.admit(from, name);
        for (UserSecret secret : validSecrets(user)) {
            if (secret.matches(password)) {
                loginThrottle.succeeded(from, name);
                return secret.principal();
            }
        }
        String hash = user == null ? null : user.account.passwordHash();
        if (user != null && hash != null && verifiedPasswords.matches(password, hash, hashing)) {
            loginThrottle.succeeded(from, name);
            return user.principal();
        }
        throw failed(from, name, digest, passwordProblem(name, user, password));
    }

    private String passwordProblem(String name, @Nullable CachedUser user, String password) {
        UserSecret expired = expiredSecret(user);
        return expired != null && expired.matches(password) ? secretExpired(name) : WRONG_PASSWORD;
    }

    /**
     * Signatures and proofs differ each time, so the throttle would take a forgotten client for one that guesses, and
     * block the new secret too.
     */
    private void rejectIfExpired(
            HostAddress from, String name, @Nullable CachedUser user, Predicate<UserSecret> isProved) {
        UserSecret expired = expiredSecret(user);
        if (expired != null && isProved.test(expired)) {
            loginThrottle.usedExpiredSecret(from, name);
            throw new RejectedException(ErrorCode.UNAUTHENTICATED, secretExpired(name));
        }
    }

    private static String secretExpired(String name) {
        return "this secret of user '" + name + "' has expired (expected: the user's new secret)";
    }

    /** Returns whether a login with the user's right password would take the slow hash. Does not block. */
    public boolean needsPasswordHash(String name) {
        Account account = isRequired() ? state.get().get(AccountRecords.USERS.key(name)) : null;
        return account != null && account.passwordHash() != null && !verifiedPasswords.contains(account.passwordHash());
    }

    @Override
    public ScramProof.Accepted byScram(HostAddress from, String name, ScramProof proof) {
        loginThrottle.admit(from, name);
        retryUnreadableSecret(name);
        CachedUser user = find(name);
        ScramKeys stored = user == null ? null : user.account.scramKeys(proof.hashBits());
        byte[] storedSignature = stored == null ? null : Scram.verify(proof, stored);
        if (user != null && storedSignature != null) {
            return accepted(from, user.principal().withSecret(user.account.secretChanges()), storedSignature);
        }
        List<UserSecret> secrets = validSecrets(user);
        if (secrets.isEmpty()) { // so that the duration does not tell whether the user exists
            var _ = Scram.verify(proof, new byte[1]);
        }
        for (UserSecret secret : secrets) {
            byte[] signature = secret.verify(proof);
            if (signature != null) {
                return accepted(from, secret.principal(), signature);
            }
        }
        rejectIfExpired(from, name, user, secret -> secret.verify(proof) != null);
        if (user != null && user.account.hasForgottenSecret()) {
            loginThrottle.failedAfterChange(from, name);
            throw new RejectedException(ErrorCode.UNAUTHENTICATED, WRONG_PROOF);
        }
        throw failed(from, name, LoginThrottle.NO_DIGEST, WRONG_PROOF);
    }

    @Override
    public long scramFailureDelayMs(HostAddress from, String name) {
        return loginThrottle.failureDelayMs(from, name);
    }

    private ScramProof.Accepted accepted(HostAddress from, Principal user, byte[] signature) {
        loginThrottle.succeeded(from, user.name());
        return new ScramProof.Accepted(isRequired() ? user : Principal.ANONYMOUS, signature);
    }

    @Override
    public ScramProof.@Nullable Salting scramSalting(String name, int hashBits) {
        CachedUser user = find(name);
        ScramKeys stored = user == null ? null : user.account.scramKeys(hashBits);
        return stored == null
                ? null
                : new ScramProof.Salting(Base64.getDecoder().decode(stored.salt()), stored.iterations());
    }

    @Override
    public Principal byCertificate(X509Certificate certificate, boolean admitsUnlisted) {
        try {
            String name = Objects.requireNonNullElse(certificateNames, CertificateNames.WITHOUT_RULES)
                    .userOf(certificate.getSubjectX500Principal(), this::exists);
            Principal user = currentPrincipal(name);
            if (!user.isAuthenticated() && admitsUnlisted) {
                user = unlistedUsers.find(name);
            }
            if (!user.isAuthenticated()) {
                throw new RejectedException(
                        ErrorCode.UNAUTHENTICATED,
                        "certificate: '" + name + "' (expected: the distinguished or common name of an enabled user)");
            }
            return user;
        } catch (InvalidNameException e) {
            throw new RejectedException(ErrorCode.UNAUTHENTICATED, "certificate: " + e.getMessage());
        }
    }

    @Override
    public Principal byToken(HostAddress from, String token) {
        if (!isRequired()) {
            return Principal.ANONYMOUS;
        }
        // Not throttled: a token is too long to guess, and the expired tokens of others must not block a valid one.
        IdentityProvider trusted = provider;
        if (trusted != null && !token.startsWith(AccessToken.PREFIX)) {
            try {
                return byClaims(trusted.verify(token));
            } catch (RejectedException rejection) {
                throw rejection.errorCode() == ErrorCode.UNAUTHENTICATED
                        ? failed(from, TOKEN_NAME, LoginThrottle.NO_DIGEST, rejection.detail())
                        : rejection;
            }
        }
        String digest = Secrets.digest(token);
        StateKey<AccessToken> key = AccountRecords.TOKENS.key(digest);
        AccessToken found = state.get().get(key);
        if (found != null) {
            CachedUser user = clock.time() < found.expiresMs() ? find(found.user()) : null;
            if (user != null) {

                return user.principal().with(new Principal.TokenLogin(key.id(), found.expiresMs()));
            }
        }
        throw failed(from, TOKEN_NAME, LoginThrottle.NO_DIGEST, "the token is invalid or has expired");
    }

    @Override
    public Principal byClaims(IdentityProvider.Claims claims) {
        return providerUsers.logIn(claims);
    }

    @Override
    public long remainingMs(Principal login) {
        return login.expiresMs() - clock.time();
    }

    /** Returns the current rights of a {@link Principal#providerIdentity}. */
    Principal providerUser(String identity) {
        return isRequired() ? providerUsers.find(identity) : Principal.ANONYMOUS;
    }

    /** Returns the current rights of a certificate's name that has no stored user. */
    Principal unlistedUser(String name) {
        return unlistedUsers.find(name);
    }

    @Override
    public Principal bySession(String name, String fingerprint, long expiresMs) {
        Principal owner;
        if (Principal.isProviderIdentity(name)) {
            owner = signIn() == null ? Principal.UNAUTHENTICATED : providerUser(name);
        } else {
            owner = name.equals(TokenView.SETUP_USER) ? Principal.SETUP_TOKEN : currentPrincipal(name);
        }
        return owner.loginName().isEmpty()
                ? owner
                : owner.withSession(new Principal.SessionLogin(Secrets.digest(fingerprint), expiresMs));
    }

    @Override
    public boolean hasPassword(Principal user) {
        CachedUser own = user.name().isEmpty() || user.isOfProvider() ? null : find(user.name());
        return own != null && own.account.passwordHash() != null;
    }

    @Override
    public boolean isSignedOut(String name, long expiresMs) {
        return Revocations.hasSession(state.get(), name, expiresMs);
    }

    private boolean isValid(String owner, Principal.SessionLogin session) {
        return session.digest().equals(Secrets.digest(credentialFingerprint(owner)))
                && !isSignedOut(owner, session.expiresMs());
    }

    @Override
    public byte[] sessionKey() {
        byte[] key = keys.known();
        return key.length == 0 ? key : new SecretBox(key).derive("session");
    }

    @Override
    public void registerSetupToken(Instant createdAt) {
        setupTokenCreatedAt = createdAt;
    }

    /** Returns null unless this node accepts a setup token. */
    public @Nullable Instant setupTokenCreatedAt() {
        return current(Principal.SETUP_TOKEN).isAuthenticated() ? setupTokenCreatedAt : null;
    }

    @Override
    public Principal currentPrincipal(String name) {
        if (!isRequired()) {
            return Principal.ANONYMOUS;
        }
        CachedUser user = find(name);
        return user == null ? Principal.UNAUTHENTICATED : user.principal();
    }

    @Override
    public Principal current(Principal login) {
        Principal.SessionLogin session = login.session();
        if ((session != null && !isValid(login.loginName(), session))
                || (login.isSetupToken() && isRequired() && Revocations.hasSetupToken(state.get()))) {
            return Principal.UNAUTHENTICATED;
        }
        if (login.name().isEmpty()) {
            return login == Principal.ANONYMOUS ? anonymous() : login;
        }
        if (login.isOfProvider()) {
            return currentOfProvider(login);
        }
        CachedUser user = find(login.name());
        Principal.TokenLogin token = login.token();
        Long secret = login.secretChanges();
        if (user == null && UnlistedUsers.isUnlisted(login.identity())) {
            return unlistedUsers.find(login.name());
        }
        if (user == null || (token != null && !isValid(token))) {
            return Principal.UNAUTHENTICATED;
        }
        if (secret != null && !isValid(user.account, secret)) {
            return Principal.SECRET_EXPIRED;
        }

        Principal now = user.principal();
        if (now.hasSameVersion(login)) {
            return login;
        }
        if (!now.identity().equals(login.identity())) {
            return Principal.UNAUTHENTICATED;
        }
        if (secret != null) {
            return now.withSecret(secret);
        }
        if (session != null) {
            return now.withSession(session);
        }
        return token == null ? now : now.with(token);
    }

    private Principal currentOfProvider(Principal login) {
        Principal now = providerUsers.find(login.identity());
        Principal.SessionLogin session = login.session();
        // An event stream must not keep the groups of a sign-in for longer than its session.
        if (!now.isAuthenticated() || (session != null && session.expiresMs() <= clock.time())) {
            return Principal.UNAUTHENTICATED;
        } else if (remainingMs(login) <= 0) {
            return Principal.TOKEN_EXPIRED;
        } else if (now.hasSameVersion(login)) {
            return login;
        }
        return session == null ? now.withExpiry(login.expiresMs()) : now.withSession(session);
    }

    /** Returns the user's current secret, and the previous one during a rotation. */
    private List<UserSecret> validSecrets(@Nullable CachedUser user) {
        if (user == null) {
            return List.of();
        }
        return expiredSecret(user) == null ? user.secrets : user.currentSecret;
    }

    private @Nullable UserSecret expiredSecret(@Nullable CachedUser user) {
        return user != null && user.secrets.size() > 1 && user.account.previousAt(clock.time()) == null
                ? user.secrets.get(1)
                : null;
    }

    /** A higher count than the account's comes from a node that is ahead of this one. */
    private boolean isValid(Account account, long secretChanges) {
        return secretChanges >= account.secretChanges()
                || (secretChanges == account.secretChanges() - 1 && account.previousAt(clock.time()) != null);
    }

    private boolean isValid(Principal.TokenLogin token) {
        return clock.time() < token.expiresMs() && state.get().value(token.key()) != null;
    }

    /** Returns whether the user exists and has this secret; null stands for none. This is not throttled like a login. */
    public boolean hasSecret(String name, @Nullable String secret) {
        Account account = state.get().get(AccountRecords.USERS.key(name));
        return account != null
                && Secrets.areEqual(
                        secret(account, account.sealedSecret()),
                        secret == null ? new byte[0] : secret.getBytes(StandardCharsets.UTF_8));
    }

    boolean exists(String name) {
        return state.get().contains(AccountRecords.USERS.key(name));
    }

    /** Records a failure. An invalid name is not recorded, because it could contain anything. */
    private RejectedException failed(HostAddress from, String name, long digest, String detail) {
        boolean isValid = UserNames.isPlain(name) || (UserNames.isValid(name) && exists(name));
        loginThrottle.failed(from, isValid || name.equals(TOKEN_NAME) ? name : "?", isValid && exists(name), digest);
        return new RejectedException(ErrorCode.UNAUTHENTICATED, detail);
    }

    /** Returns the current version of the user; null if the user does not exist or is disabled. */
    private @Nullable CachedUser find(String name) {
        CachedUser before = cache.get(name);
        StateValue stored = state.get().value((before == null ? AccountRecords.USERS.key(name) : before.key).id());
        if (stored == null || name.equals(UserNames.EVERYONE)) {
            if (before != null) {
                cache.remove(name, before);
            }
            return null;
        }
        StateValue shared = state.get().value(AccountRecords.EVERYONE.id());
        if (before != null
                && before.stored.equals(stored)
                && Objects.equals(before.shared, shared)) { // fast: usually the same instance
            return before.account.enabled() ? before : null;
        }
        CachedUser now = new CachedUser(name, stored, shared, this::secret);
        cache.put(name, now);
        return now.account.enabled() ? now : null;
    }

    private byte[] secret(Account account, @Nullable String sealed) {
        byte[] key = keys.known();
        if (sealed == null || key.length == 0) {
            if (sealed != null && !keys.equals(SecretKeys.NONE)) { // an embedded queue has no key, and no logins
                LOG.error("Cannot decrypt the secret of user {}: the key file is missing", account.name());
            }
            return new byte[0];
        }
        try {
            return new SecretBox(key).open(account.name(), sealed);
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            LOG.error(
                    "Cannot decrypt the secret of user {}: it was encrypted with another key file than this "
                            + "server's",
                    account.name());
            return new byte[0];
        }
    }

    private interface SecretReader {
        byte[] secret(Account account, @Nullable String sealed);
    }

    /** A user's account and the values derived from it, cached until the account changes. Thread-safe. */
    private static final class CachedUser {
        private final StateKey<Account> key;
        private final StateValue stored;
        private final @Nullable StateValue shared;
        private final Account account;
        private final Principal principal;

        /** Empty if the user has no readable secret. */
        private final List<UserSecret> currentSecret;
        /** The current secret, and then the previous one. */
        private final List<UserSecret> secrets;

        /** @param shared the row with the rules for every user */
        CachedUser(String name, StateValue stored, @Nullable StateValue shared, SecretReader reader) {
            this.key = AccountRecords.USERS.key(name);
            this.stored = stored;
            this.account = stored.decode(key);
            this.shared = shared;
            this.principal = new Principal(
                    name,
                    account.createdMs(),
                    account.role(),
                    account.rules(),
                    shared == null
                            ? AccessRules.NONE
                            : shared.decode(AccountRecords.EVERYONE).rules());

            this.currentSecret = listed(reader.secret(account, account.sealedSecret()), account.secretChanges());
            this.secrets = new ArrayList<>(currentSecret);
            Account.PreviousSecret previous = account.previous();
            if (previous != null && !secrets.isEmpty()) {
                secrets.addAll(listed(reader.secret(account, previous.sealed()), account.secretChanges() - 1));
            }
        }

        private List<UserSecret> listed(byte[] secret, long changes) {
            return secret.length == 0 ? List.of() : List.of(new UserSecret(secret, principal.withSecret(changes)));
        }

        Principal principal() {
            return principal;
        }
    }

    @Override
    public String credentialFingerprint(String name) {
        Account account = state.get().get(AccountRecords.USERS.key(name));
        long epoch = Revocations.sessionEpoch(state.get(), name);
        return (account == null ? "" : fingerprint(account, account.previousAt(clock.time()) != null))
                + (epoch == 0 ? "" : " " + epoch);
    }

    /** A session that begins during an overlap may come from the old secret, so it ends with the overlap. */
    private static String fingerprint(Account account, boolean isInOverlap) {
        return credentials(account) + (isInOverlap ? " overlap" : "");
    }

    private static String credentials(Account account) {
        return account.passwordHash() + " " + account.sealedSecret();
    }

    /** Returns a value that identifies the key without revealing it. */
    public static String keyFingerprint(byte[] key) {
        return new SecretBox(key).fingerprint();
    }

    /** Returns the fingerprint of the key that encrypted the user secrets; null while there are no secrets. */
    public static @Nullable String keyFingerprintInUse(Catalog catalog) {
        return catalog.table().get(KEY_FINGERPRINT);
    }

    public static boolean hasUsers(Catalog catalog) {
        return catalog.table().contains(HAS_USERS);
    }
}
