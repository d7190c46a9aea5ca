package io.ternmq.server.oidc;

import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKMatcher;
import com.nimbusds.jose.jwk.JWKSelector;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.KeyType;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.util.JSONObjectUtils;
import io.ternmq.admin.text.TextFile;
import io.ternmq.client.oauth.OAuthClient;
import io.ternmq.protocol.file.AtomicFile;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The provider's signing keys. They are fetched in the background: regularly, and when a token names an unknown key.
 * While the provider is down, the last keys stay in use. Thread-safe.
 */
final class ProviderKeys implements AutoCloseable {
    /** The least time between two fetches, so that forged tokens cannot flood the provider. */
    private static final long PAUSE_MS = 2_000;

    private static final long REFRESH_MS = 300_000;
    private static final long RETRY_MS = 10_000;
    private static final int UNKNOWN_IDS_MAX = 100;
    private static final Logger LOG = LoggerFactory.getLogger(ProviderKeys.class);

    private final OAuthClient provider;
    private final IssuerSettings settings;
    private final String issuer;
    private final Path file;
    private final Thread thread = new Thread(this::run, "tern-oidc-keys");
    private final Semaphore demand = new Semaphore(0);

    /** For each unknown key id, how many fetches had begun when it was first seen. */
    private final Map<Integer, Long> unknownIds = new ConcurrentHashMap<>();

    private final AtomicLong begunCount = new AtomicLong();
    private volatile long lastSuccess;
    private volatile JWKSet keys;
    private volatile @Nullable String failure;
    private volatile boolean isClosed;

    ProviderKeys(OAuthClient provider, IssuerSettings settings) {
        this.provider = provider;
        this.settings = settings;
        this.issuer = settings.url();
        this.file = settings.keys().savedIn();
        this.keys = load();
        thread.setDaemon(true);
        thread.start();
    }

    /** Returns the same object until the keys change. */
    JWKSet current() {
        return keys;
    }

    /** Returns why the latest fetch failed; null if it succeeded. */
    @Nullable
    String failure() {
        return failure;
    }

    /**
     * Returns the keys that may have signed a token, at least one.
     *
     * @throws RejectedException that is final only if a fetch has begun and succeeded since the key was first seen
     */
    List<JWK> matching(JWSHeader header) {
        long fetched = lastSuccess;
        List<JWK> found = new JWKSelector(matcher(header)).select(keys);
        if (!found.isEmpty()) {
            return found;
        }
        if (unknownIds.size() >= UNKNOWN_IDS_MAX) {
            unknownIds.clear();
        }
        long seenAt = unknownIds.computeIfAbsent(Objects.hashCode(header.getKeyID()), id -> begunCount.get());
        if (demand.availablePermits() == 0) {
            demand.release();
        }
        String key = "token: signed with the key " + TokenVerifier.quoted(header.getKeyID());
        if (fetched > seenAt) {
            throw new RejectedException(
                    ErrorCode.UNAUTHENTICATED, key + " (expected: a key that " + issuer + " publishes)");
        }
        throw new RejectedException(
                ErrorCode.BUSY,
                key + ", which " + (failure == null ? "is being fetched" : "cannot be fetched now") + "; try again");
    }

    /** Unlike the library's matcher, this ignores a certificate's thumbprint, which a key set need not repeat. */
    private static JWKMatcher matcher(JWSHeader header) {
        return new JWKMatcher.Builder()
                .keyType(KeyType.forAlgorithm(header.getAlgorithm()))
                .keyID(header.getKeyID())
                .keyUses(KeyUse.SIGNATURE, null)
                .algorithms(header.getAlgorithm(), null)
                .build();
    }

    private void run() {
        try {
            while (!isClosed) {
                fetch();
                TimeUnit.MILLISECONDS.sleep(PAUSE_MS);
                var _ = demand.tryAcquire(failure == null ? REFRESH_MS : RETRY_MS, TimeUnit.MILLISECONDS);
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private void fetch() {
        long number = begunCount.incrementAndGet();
        try {
            String token = ownToken();
            List<String> skipped = new ArrayList<>();
            JWKSet fetched = usable(
                    settings.keys()
                            .url()
                            .map(url -> provider.fetchKeys(url, token))
                            .orElseGet(() -> provider.fetchKeys(token)),
                    skipped);
            if (!fetched.equals(keys)) {
                skipped.forEach(reason -> LOG.warn("Ignoring a key of the identity provider {}: {}", issuer, reason));
                keys = fetched;
                save(fetched);
            }
            lastSuccess = number;
            failure = null;
        } catch (ParseException malformed) {
            failure = "the keys of the identity provider " + issuer + " are malformed: " + malformed.getMessage();
        } catch (IOException unreadable) {
            failure = "oidc.workload.token-file: " + unreadable.getMessage();
        } catch (RuntimeException unavailable) {
            failure = String.valueOf(unavailable.getMessage());
        }
    }

    /** Kubernetes replaces a pod's token before it expires, so the file is read every time. */
    private String ownToken() throws IOException {
        Optional<Path> tokenFile = settings.keys().tokenFile();
        return tokenFile.isPresent() ? readToken(tokenFile.get()) : "";
    }

    /** The HTTP client would quote an invalid header in its error, and so put a secret into the list of problems. */
    static String readToken(Path file) throws IOException {
        String token = TextFile.read(file).strip();
        if (!token.matches("[!-~]+")) {
            throw new IOException(file + " (expected: a token, on one line)");
        }
        return token;
    }

    /** One unusable key must not take the others with it (RFC 7517, section 5). */
    private static JWKSet usable(String json, List<String> skipped) throws ParseException {
        Map<String, Object>[] listed = JSONObjectUtils.getJSONObjectArray(JSONObjectUtils.parse(json), "keys");
        if (listed == null) {
            throw new ParseException("no member keys", 0);
        }
        List<JWK> usable = new ArrayList<>();
        for (Map<String, Object> key : listed) {
            try {
                usable.add(JWK.parse(key));
            } catch (ParseException | RuntimeException unusable) {
                skipped.add(TokenVerifier.quoted(unusable.getMessage()));
            }
        }
        if (usable.isEmpty() && !skipped.isEmpty()) {
            throw new ParseException(skipped.get(0), 0);
        }
        return new JWKSet(usable).toPublicJWKSet();
    }

    /** The file holds the issuer in its first line, so that a server with a new issuer does not trust the old keys. */
    private JWKSet load() {
        try {
            List<String> lines = Files.exists(file) ? Files.readAllLines(file) : List.of();
            return lines.size() == 2 && lines.get(0).equals(issuer) ? JWKSet.parse(lines.get(1)) : new JWKSet();
        } catch (IOException | ParseException unusable) {
            LOG.warn("Cannot read the saved keys in {}, waiting for the provider's: {}", file, unusable.toString());
            return new JWKSet();
        }
    }

    private void save(JWKSet fetched) {
        try {
            AtomicFile.replace(file, issuer + "\n" + fetched + "\n");
        } catch (IOException unwritable) {
            LOG.warn(
                    "Cannot save the provider's keys in {}, so the next start needs the provider: {}",
                    file,
                    unwritable.toString());
        }
    }

    @Override
    public void close() {
        isClosed = true;
        thread.interrupt();
    }
}
