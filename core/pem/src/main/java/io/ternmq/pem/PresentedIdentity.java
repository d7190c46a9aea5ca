package io.ternmq.pem;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * Presents an identity that may change between handshakes. Unlike the JDK's key stores, it accepts a chain with
 * certificates beside the path to the root, as OpenSSL does. Thread-safe.
 */
public final class PresentedIdentity extends X509ExtendedKeyManager {
    private record Version(int number, PemIdentity identity) {
        String alias() {
            return Integer.toString(number);
        }
    }

    private final Supplier<PemIdentity> identities;
    private Version latest;

    /** A handshake asks for the certificate and the key separately, and a renewal may fall between the two. */
    private Version previous;

    public PresentedIdentity(Supplier<PemIdentity> identities) {
        this.identities = identities;
        latest = new Version(0, identities.get());
        previous = latest;
    }

    private synchronized @Nullable String choose(String... keyTypes) {
        PemIdentity identity = identities.get();
        if (!identity.equals(latest.identity())) {
            previous = latest;
            latest = new Version(latest.number() + 1, identity);
        }
        String algorithm = identity.key().getAlgorithm();
        // A type may also name the issuer's algorithm, as in EC_RSA.
        return Arrays.stream(keyTypes).anyMatch(type -> type.equals(algorithm) || type.startsWith(algorithm + "_"))
                ? latest.alias()
                : null;
    }

    private synchronized PemIdentity byAlias(String alias) {
        return (previous.alias().equals(alias) ? previous : latest).identity();
    }

    @Override
    public @Nullable String chooseEngineClientAlias(String[] keyTypes, Principal[] issuers, SSLEngine engine) {
        return choose(keyTypes);
    }

    @Override
    public @Nullable String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
        return choose(keyType);
    }

    @Override
    public @Nullable String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
        return choose(keyTypes);
    }

    @Override
    public @Nullable String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
        return choose(keyType);
    }

    @Override
    public String @Nullable [] getClientAliases(String keyType, Principal[] issuers) {
        String alias = choose(keyType);
        return alias == null ? null : new String[] {alias};
    }

    @Override
    public String @Nullable [] getServerAliases(String keyType, Principal[] issuers) {
        return getClientAliases(keyType, issuers);
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return byAlias(alias).chain().toArray(X509Certificate[]::new);
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return byAlias(alias).key();
    }
}
