package io.ternmq.pem;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * What one end of a TLS connection presents and trusts.
 *
 * @param identity null to present no certificate
 * @param authorities empty for the JVM's trust store
 */
public record TlsCredentials(@Nullable PemIdentity identity, List<X509Certificate> authorities) {

    public SSLContext newContext() throws IOException, GeneralSecurityException {
        var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(authorities.isEmpty() ? null : Pem.trustStore(authorities));
        PemIdentity own = identity;
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(
                own == null ? null : new KeyManager[] {new PresentedIdentity(() -> own)},
                trust.getTrustManagers(),
                null);
        return context;
    }
}
