package io.ternmq.pem;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.UnrecoverableKeyException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The files of a certificate chain and its key, which may be the same.
 *
 * @param usages what peers must accept the certificate for
 * @param hosts the names and addresses by which clients are known to reach this server; may be empty
 */
public record IdentityFiles(
        Path certificates, Path key, Optional<KeyPasswords> passwords, Set<Usage> usages, Set<String> hosts)
        implements Reloading.Source<PemIdentity> {
    public IdentityFiles(Path certificates, Path key, Optional<KeyPasswords> passwords, Set<Usage> usages) {
        this(certificates, key, passwords, usages, Set.of());
    }

    @Override
    public List<Path> files() {
        return Stream.concat(Stream.of(certificates, key), passwords.map(KeyPasswords::file).stream())
                .toList();
    }

    /**
     * Reads the files, and finds the certificate that belongs to the key. Without this check, a mismatch would only
     * show up as failing handshakes.
     *
     * @throws GeneralSecurityException if a file is invalid or the key does not match
     */
    @Override
    public PemIdentity read() throws IOException, GeneralSecurityException {
        List<X509Certificate> found = readCertificates();
        List<Der> keys = readKeys();
        boolean hasSameType = false;
        // A renewed certificate may have been appended to the old one, with the same key.
        for (X509Certificate own : found.stream()
                .filter(one -> one.equals(found.get(0)) || !isIssuer(one, found))
                .sorted(Comparator.comparing(one -> Pem.invalidity(one).isPresent()))
                .toList()) {
            for (Der encoded : keys) {
                Optional<PrivateKey> decoded = PrivateKeys.decode(encoded, own.getPublicKey());
                hasSameType |= decoded.isPresent() && own.equals(found.get(0));
                if (decoded.isPresent() && isPair(decoded.get(), own, own.equals(found.get(0)))) {
                    return PemIdentity.of(own, found, decoded.get());
                }
            }
        }
        throw new KeyMismatchException(
                hasSameType
                        ? "the key in " + key + " does not match any certificate in " + certificates
                        : key + " has no private key of the certificate's type, "
                                + found.get(0).getPublicKey().getAlgorithm() + ", for " + certificates);
    }

    private static boolean isIssuer(X509Certificate one, List<X509Certificate> all) {
        return all.stream()
                .anyMatch(
                        other -> !other.getPublicKey().equals(one.getPublicKey()) && PemIdentity.hasIssued(one, other));
    }

    private boolean isPair(PrivateKey decoded, X509Certificate certificate, boolean isFirst)
            throws GeneralSecurityException {
        try {
            return PrivateKeys.isPair(decoded, certificate.getPublicKey());
        } catch (GeneralSecurityException unsupported) {
            if (!isFirst) {
                return false;
            }
            throw new GeneralSecurityException(
                    "Java cannot sign with the key in " + key + " (expected: RSA, Ed25519, Ed448, or EC on P-256, P-384"
                            + " or P-521): " + unsupported.getMessage(),
                    unsupported);
        }
    }

    private List<X509Certificate> readCertificates() throws IOException, GeneralSecurityException {
        var file = new PemFile(certificates);
        return file.isPkcs12()
                ? Stream.of(readPkcs12(file).getCertificateChain())
                        .map(X509Certificate.class::cast)
                        .toList()
                : Pem.certificates(file, Set.of());
    }

    private List<Der> readKeys() throws IOException, GeneralSecurityException {
        var file = new PemFile(key);
        return file.isPkcs12()
                ? List.of(PrivateKeys.unwrap(readPkcs12(file).getPrivateKey().getEncoded()))
                : PrivateKeys.read(file, passwords);
    }

    private KeyStore.PrivateKeyEntry readPkcs12(PemFile file) throws IOException, GeneralSecurityException {
        List<String> candidates = new ArrayList<>(
                passwords.isEmpty() ? List.of() : passwords.get().read());
        candidates.add("");
        String cause = "it has no key with a certificate";
        for (String password : candidates) {
            KeyStore store = KeyStore.getInstance("PKCS12");
            try {
                store.load(new ByteArrayInputStream(file.bytes()), password.toCharArray());
                for (String alias : Collections.list(store.aliases())) {
                    if (store.entryInstanceOf(alias, KeyStore.PrivateKeyEntry.class)
                            && store.getCertificateChain(alias) != null) {
                        return (KeyStore.PrivateKeyEntry)
                                store.getEntry(alias, new KeyStore.PasswordProtection(password.toCharArray()));
                    }
                }
                break;
            } catch (IOException | UnrecoverableKeyException wrongPassword) {
                cause = String.valueOf(wrongPassword.getMessage());
            }
        }
        throw new GeneralSecurityException("cannot read " + file.path() + " as PKCS#12: " + cause);
    }

    @Override
    public void compare(PemIdentity current, PemIdentity renewed) throws GeneralSecurityException {
        Optional<X509Certificate> needed = current.intermediate()
                .filter(issuer -> PemIdentity.hasIssued(issuer, renewed.chain().get(0)));
        if (needed.isPresent() && renewed.path().size() == 1) {
            throw new GeneralSecurityException(certificates + " lacks the intermediate certificate "
                    + needed.get().getSubjectX500Principal().getName() + " (expected: the full chain, as before)");
        }
        List<String> served = HostNames.covered(current.chain().get(0), hosts);
        if (!served.isEmpty()
                && HostNames.covered(renewed.chain().get(0), hosts).isEmpty()) {
            throw new GeneralSecurityException(certificates + " is for another host (expected: one of " + served
                    + ", as before; to change the server's name, restart it)");
        }
    }

    @Override
    public void tryOut(PemIdentity identity) throws GeneralSecurityException {
        TrialHandshake.run(identity);
    }

    /** Certificates further up are not checked, because peers often have another path to a root. */
    @Override
    public Optional<String> fault(PemIdentity identity) {
        X509Certificate own = identity.chain().get(0);
        return Pem.invalidity(own)
                .or(() -> identity.intermediate().flatMap(Pem::invalidity))
                .or(() -> usages.stream()
                        .filter(usage -> !usage.isAllowedBy(own))
                        .findFirst()
                        .map(usage -> "the extended key usage of " + identity + " does not permit " + usage));
    }
}
