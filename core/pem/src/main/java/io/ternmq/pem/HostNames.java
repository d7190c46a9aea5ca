package io.ternmq.pem;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** Finds the hosts for which a certificate is valid. It only compares renewals; handshakes use the JDK's check. */
final class HostNames {
    private static final Set<Integer> DNS_NAME_AND_IP_ADDRESS = Set.of(2, 7);

    private HostNames() {}

    /** Returns those of the hosts that the certificate lists among its subject alternative names. */
    static List<String> covered(X509Certificate certificate, Set<String> hosts) throws CertificateParsingException {
        Collection<List<?>> entries = Objects.requireNonNullElse(certificate.getSubjectAlternativeNames(), List.of());
        List<String> names = entries.stream()
                .filter(entry -> entry.get(0) instanceof Integer type && DNS_NAME_AND_IP_ADDRESS.contains(type))
                .map(entry -> String.valueOf(entry.get(1)))
                .toList();
        return hosts.stream()
                .filter(host -> names.stream().anyMatch(name -> matches(name, host)))
                .sorted()
                .toList();
    }

    private static boolean matches(String name, String host) {
        int dot = host.indexOf('.');
        return name.equalsIgnoreCase(host) || (dot > 0 && name.equalsIgnoreCase("*" + host.substring(dot)));
    }
}
