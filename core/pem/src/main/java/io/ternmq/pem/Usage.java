package io.ternmq.pem;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.List;

/** What a certificate is used for: the purposes of X.509's extended key usage. */
public enum Usage {
    SERVER("1.3.6.1.5.5.7.3.1", "2b06010505070301", "server authentication"),
    CLIENT("1.3.6.1.5.5.7.3.2", "2b06010505070302", "client authentication");

    private static final String ANY = "2.5.29.37.0";
    private static final String ANY_HEX = "551d2500";

    private final String id;
    private final String hex;
    private final String text;

    Usage(String id, String hex, String text) {
        this.id = id;
        this.hex = hex;
        this.text = text;
    }

    boolean isAllowedBy(X509Certificate certificate) {
        try {
            List<String> allowed = certificate.getExtendedKeyUsage();
            return allowed == null || allowed.contains(id) || allowed.contains(ANY);
        } catch (CertificateParsingException malformed) {
            return false;
        }
    }

    boolean isIn(Der objectIds) {
        return objectIds.children().stream().map(Der::hex).anyMatch(one -> one.equals(hex) || one.equals(ANY_HEX));
    }

    @Override
    public String toString() {
        return text;
    }
}
