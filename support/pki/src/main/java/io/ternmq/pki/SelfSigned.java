package io.ternmq.pki;

import java.math.BigInteger;
import java.net.InetAddress;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.DERUTF8String;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.CertIOException;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** Generates self-signed certificates for {@value #HOST} and the loopback address. */
public final class SelfSigned {
    public static final String HOST = "localhost";

    private static final int SERIAL_BITS = 120;
    private static final Duration VALID_BEFORE = Duration.ofDays(1);
    private static final Duration VALID_AFTER = Duration.ofDays(3_650);

    private SelfSigned() {}

    /** @param keys a pair of EC keys */
    public static X509Certificate certificate(KeyPair keys, List<String> commonNames, Instant now)
            throws GeneralSecurityException {
        var names = new X500NameBuilder();
        commonNames.forEach(each -> names.addRDN(BCStyle.CN, new DERUTF8String(each)));
        X500Name name = names.build();
        var hosts = new GeneralNames(new GeneralName[] {
            new GeneralName(GeneralName.dNSName, HOST),
            new GeneralName(
                    GeneralName.iPAddress,
                    new DEROctetString(InetAddress.getLoopbackAddress().getAddress()))
        });
        try {
            return new JcaX509CertificateConverter()
                    .getCertificate(new JcaX509v3CertificateBuilder(
                                    name,
                                    new BigInteger(SERIAL_BITS, new SecureRandom()),
                                    Date.from(now.minus(VALID_BEFORE)),
                                    Date.from(now.plus(VALID_AFTER)),
                                    name,
                                    keys.getPublic())
                            .addExtension(Extension.subjectAlternativeName, false, hosts)
                            .build(new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate())));
        } catch (CertIOException | OperatorCreationException e) {
            throw new GeneralSecurityException(e.getMessage(), e);
        }
    }
}
