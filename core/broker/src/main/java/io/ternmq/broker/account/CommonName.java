package io.ternmq.broker.account;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.security.auth.x500.X500Principal;

/** Reads the common name of a certificate's subject, in any of the encodings that authorities use. */
final class CommonName {
    private static final int T61_STRING = 0x14;
    private static final int BMP_STRING = 0x1E;
    private static final char UNDECODABLE = 0xFFFD;

    private CommonName() {}

    /** Returns an empty string if the text is no distinguished name, or has no common name. */
    static String of(String subject) {
        try {
            return of(new X500Principal(subject));
        } catch (InvalidNameException | IllegalArgumentException malformed) {
            return "";
        }
    }

    /** Returns an empty string if the subject has no common name. */
    static String of(X500Principal subject) throws InvalidNameException {
        // The usual form misreads some encodings. The canonical form gives the DER bytes of those.
        List<Rdn> parts = new LdapName(subject.getName()).getRdns();
        List<Rdn> canonical = new LdapName(subject.getName(X500Principal.CANONICAL)).getRdns();
        for (int i = 0; i < parts.size(); i++) {
            if (parts.get(i).getType().equalsIgnoreCase("CN")) {
                String usual = parts.get(i).getValue().toString();
                return canonical.get(i).getValue() instanceof byte[] der ? decode(der, usual) : usual;
            }
        }
        return "";
    }

    private static String decode(byte[] der, String usual) {
        if (der[0] == BMP_STRING) {
            return content(der, StandardCharsets.UTF_16BE);
        }
        if (der[0] != T61_STRING) {
            return usual;
        }
        // In practice, a T61String holds either UTF-8 or Latin-1.
        String text = content(der, StandardCharsets.UTF_8);
        return text.indexOf(UNDECODABLE) < 0 ? text : content(der, StandardCharsets.ISO_8859_1);
    }

    private static String content(byte[] der, Charset charset) {
        int begin = 2 + (der[1] < 0 ? der[1] & 0x7F : 0);
        return new String(der, begin, der.length - begin, charset);
    }
}
