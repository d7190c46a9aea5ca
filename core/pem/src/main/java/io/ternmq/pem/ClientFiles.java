package io.ternmq.pem;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a client's TLS context up to date with its certificate and authorities. A renewal gets a new context, because
 * the old one would resume its sessions with the old certificates. Thread-safe.
 *
 * @param <C> the context's type in the client's network library
 */
public final class ClientFiles<C> {

    public interface ContextFactory<C> {
        C create(TlsCredentials credentials) throws IOException, GeneralSecurityException;
    }

    /** What happens if the key does not match the certificate at the start. */
    public enum OnMismatch {
        REJECT,
        /** Presents no certificate until the files are corrected, which suffices for a server that asks for none. */
        WARN
    }

    private final @Nullable Reloading<List<X509Certificate>> authorities;
    private final @Nullable IdentityFiles identityFiles;
    private final ContextFactory<C> factory;
    private final Reloading.Log log;
    private @Nullable Reloading<PemIdentity> identity;
    private TlsCredentials credentials;
    private C context;

    /**
     * @param trusted empty for the JVM's trust store
     * @param certificate empty, like the key, to present none
     */
    public ClientFiles(
            Optional<Path> trusted,
            Optional<Path> certificate,
            Optional<Path> key,
            OnMismatch onMismatch,
            ContextFactory<C> factory,
            Reloading.Log log)
            throws IOException, GeneralSecurityException {
        this.factory = factory;
        this.log = log;
        authorities =
                trusted.isEmpty() ? null : new Reloading<>(new AuthorityFile(trusted.get(), Set.of(Usage.SERVER)), log);
        identityFiles = certificate
                .map(file -> new IdentityFiles(file, key.orElseThrow(), Optional.empty(), Set.of(Usage.CLIENT)))
                .orElse(null);
        try {
            identity = identityFiles == null ? null : new Reloading<>(identityFiles, log);
        } catch (KeyMismatchException e) {
            if (onMismatch == OnMismatch.REJECT) {
                throw e;
            }
            log.warning().accept("Presenting no certificate until the files are corrected: " + e.getMessage());
        }
        if (identity != null) {
            identity.fault()
                    .ifPresent(fault ->
                            log.warning().accept("Servers will reject " + certificate.orElseThrow() + ": " + fault));
        }
        credentials = reload();
        context = factory.create(credentials);
    }

    /** Reads the files, and returns the context for a new connection: the same as before, unless they have changed. */
    public synchronized C context() {
        retryIdentity();
        TlsCredentials latest = reload();
        if (!latest.equals(credentials)) {
            credentials = latest;
            try {
                context = factory.create(latest);
            } catch (IOException | GeneralSecurityException unusable) {
                log.warning().accept("Failed to use the new TLS files, keeping the current ones: " + unusable);
            }
        }
        return context;
    }

    private void retryIdentity() {
        if (identity == null && identityFiles != null) {
            try {
                identity = new Reloading<>(identityFiles, log);
            } catch (IOException | GeneralSecurityException stillUnusable) {
                // The constructor has logged the warning.
            }
        }
    }

    private TlsCredentials reload() {
        return new TlsCredentials(
                identity == null ? null : identity.reload(), authorities == null ? List.of() : authorities.reload());
    }
}
