package io.ternmq.tls;

import io.ternmq.pem.PemIdentity;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The state of a certificate chain or a set of CAs that is in use.
 *
 * @param decisive the certificate whose expiry ends the use
 * @param fault why peers reject what is in use
 * @param rejectedRenewal why the files' newer content is not in use
 */
public record CertificateStatus(X509Certificate decisive, Optional<String> fault, Optional<String> rejectedRenewal) {
    private static final Comparator<X509Certificate> BY_EXPIRY = Comparator.comparing(X509Certificate::getNotAfter);

    public static X509Certificate firstToExpire(PemIdentity identity) {
        return Collections.min(identity.path(), BY_EXPIRY);
    }

    public static X509Certificate lastToExpire(List<X509Certificate> authorities) {
        return Collections.max(authorities, BY_EXPIRY);
    }
}
