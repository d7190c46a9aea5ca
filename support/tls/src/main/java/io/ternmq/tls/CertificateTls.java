package io.ternmq.tls;

import io.ternmq.pem.AuthorityFile;
import io.ternmq.pem.IdentityFiles;
import io.ternmq.pem.Pem;
import io.ternmq.pem.PresentedIdentity;
import io.ternmq.pem.Reloading;
import io.ternmq.pem.Usage;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Mutual TLS between processes with certificates from the same CAs. Each handshake starts a reload of the files, so
 * a renewal needs no restart. Thread-safe.
 */
public final class CertificateTls extends X509ExtendedTrustManager {
    /** The JDK's name for the key exchange of TLS 1.3. */
    private static final String KEY_EXCHANGE = "UNKNOWN";

    private static final Set<Usage> USAGES = Set.of(Usage.SERVER, Usage.CLIENT);

    private final Reloading<ServerIdentity> files;
    private ServerIdentity trusting;
    private X509ExtendedTrustManager trust;

    /** @throws IllegalArgumentException naming the files, if they are unreadable or do not match */
    public CertificateTls(TlsFiles paths) {
        try {
            files = new Reloading<>(
                    new NodeFiles(
                            paths.identity(USAGES), paths.authorities(USAGES).orElseThrow()),
                    TlsFiles.RENEWALS);
        } catch (IOException | GeneralSecurityException e) {
            throw paths.unusable(e);
        }
        trusting = files.current();
        trust = trustManager(trusting);
    }

    public KeyManager keyManager() {
        return new PresentedIdentity(() -> forHandshake().own());
    }

    /** Reads the files, and describes the certificate that is used from now on. Host names are not checked. */
    public CertificateStatus status() {
        return new CertificateStatus(
                CertificateStatus.firstToExpire(files.reload().own()), files.fault(), files.rejection());
    }

    /** Describes the CAs in use. They are renewed together with the certificate, so {@link #status} has the faults. */
    public CertificateStatus authoritiesStatus() {
        return new CertificateStatus(
                CertificateStatus.lastToExpire(files.current().clientAuthorities()),
                Optional.empty(),
                Optional.empty());
    }

    private ServerIdentity forHandshake() {
        files.reloadInBackground();
        return files.current();
    }

    private synchronized X509ExtendedTrustManager trust() {
        ServerIdentity latest = forHandshake();
        if (!latest.equals(trusting)) {
            trusting = latest;
            trust = trustManager(latest);
        }
        return trust;
    }

    private static X509ExtendedTrustManager trustManager(ServerIdentity identity) {
        try {
            var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(Pem.trustStore(identity.clientAuthorities()));
            return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException("Failed to create a trust manager", e);
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        trust().checkClientTrusted(chain, type);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        trust().checkClientTrusted(chain, type, socket);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        trust().checkClientTrusted(chain, type, engine);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        trust().checkServerTrusted(chain, type);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        trust().checkServerTrusted(chain, type, socket);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        trust().checkServerTrusted(chain, type, engine);
    }

    /** Empty, because a listener would keep announcing the CAs that it started with. */
    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }

    /** Peers have the same CAs, so the certificate and the CAs only work together. */
    private record NodeFiles(IdentityFiles own, AuthorityFile authorities) implements Reloading.Source<ServerIdentity> {
        @Override
        public List<Path> files() {
            return Stream.concat(own.files().stream(), authorities.files().stream())
                    .toList();
        }

        @Override
        public ServerIdentity read() throws IOException, GeneralSecurityException {
            return new ServerIdentity(own.read(), authorities.read());
        }

        @Override
        public void tryOut(ServerIdentity identity) throws GeneralSecurityException {
            own.tryOut(identity.own());
        }

        @Override
        public Optional<String> fault(ServerIdentity identity) {
            return own.fault(identity.own()).or(() -> distrust(identity));
        }

        private static Optional<String> distrust(ServerIdentity identity) {
            X509Certificate[] chain = identity.chain().toArray(X509Certificate[]::new);
            try {
                X509ExtendedTrustManager peer = trustManager(identity);
                peer.checkClientTrusted(chain, KEY_EXCHANGE);
                peer.checkServerTrusted(chain, KEY_EXCHANGE);
                return Optional.empty();
            } catch (CertificateException rejected) {
                Throwable cause = rejected;
                while (cause.getCause() != null) {
                    cause = cause.getCause();
                }
                return Optional.of("peers with the same CAs reject " + identity.own() + ": " + cause.getMessage());
            }
        }
    }
}
