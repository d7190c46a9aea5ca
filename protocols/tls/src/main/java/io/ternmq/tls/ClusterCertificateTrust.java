package io.ternmq.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The trust manager for connections between cluster nodes: trusts any peer that has this server's certificate,
 * regardless of host name. Thread-safe.
 */
public final class ClusterCertificateTrust extends X509ExtendedTrustManager {
    private final Supplier<ServerIdentity> identity;

    /** @param identity supplies the server's current identity */
    public ClusterCertificateTrust(Supplier<ServerIdentity> identity) {
        this.identity = identity;
    }

    private void check(X509Certificate[] chain) throws CertificateException {
        X509Certificate ours = identity.get().chain().get(0);
        if (chain.length == 0 || !chain[0].equals(ours)) {
            throw new CertificateException("the peer node's certificate differs from this node's (expected: the same, "
                    + ours.getSubjectX500Principal() + ")");
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        check(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        check(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        check(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        check(chain);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}
