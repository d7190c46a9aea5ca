package io.ternmq.pem;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A file of trusted certificates.
 *
 * @param usages what the peers' certificates are trusted for
 */
public record AuthorityFile(Path file, Set<Usage> usages) implements Reloading.Source<List<X509Certificate>> {

    @Override
    public List<Path> files() {
        return List.of(file);
    }

    @Override
    public List<X509Certificate> read() throws IOException, GeneralSecurityException {
        return Pem.certificates(new PemFile(file), usages);
    }

    /** Bundles often keep expired authorities, so one valid authority is enough. */
    @Override
    public Optional<String> fault(List<X509Certificate> authorities) {
        return authorities.stream().map(Pem::invalidity).allMatch(Optional::isPresent)
                ? Pem.invalidity(authorities.get(0))
                : Optional.empty();
    }
}
