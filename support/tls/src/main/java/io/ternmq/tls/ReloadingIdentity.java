package io.ternmq.tls;

import io.ternmq.pem.AuthorityFile;
import io.ternmq.pem.PemIdentity;
import io.ternmq.pem.Reloading;
import io.ternmq.pem.Usage;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What a server's listeners serve. The certificate and the clients' CAs are reloaded separately, so that a rejected
 * certificate does not keep a removed CA trusted. Thread-safe.
 */
public final class ReloadingIdentity {
    /** The minimum interval between checks for changed files. */
    private static final long CHECK_MS = 10_000;

    private final Reloading<PemIdentity> own;
    private final Optional<Reloading<List<X509Certificate>>> authorities;
    private ServerIdentity identity;
    private long checkedMs;

    /**
     * @param hosts by which clients reach the server. A renewal must not drop all of them.
     * @throws IllegalArgumentException naming the files, if they are unreadable or do not match
     */
    public ReloadingIdentity(TlsFiles files, Set<String> hosts) {
        try {
            own = new Reloading<>(files.identity(Set.of(Usage.SERVER), hosts), TlsFiles.RENEWALS);
            Optional<AuthorityFile> file = files.authorities(Set.of(Usage.CLIENT));
            authorities =
                    file.isEmpty() ? Optional.empty() : Optional.of(new Reloading<>(file.get(), TlsFiles.RENEWALS));
        } catch (IOException | GeneralSecurityException e) {
            throw files.unusable(e);
        }
        identity = new ServerIdentity(
                own.current(), authorities.map(Reloading::current).orElse(List.of()));
    }

    boolean hasAuthorities() {
        return authorities.isPresent();
    }

    /** Does not wait for the files. On a quiet server, the periodic {@link #status} finds a renewal first. */
    synchronized ServerIdentity identity(long nowMs) {
        if (Math.abs(nowMs - checkedMs) >= CHECK_MS) {
            checkedMs = nowMs;
            own.reloadInBackground();
            authorities.ifPresent(Reloading::reloadInBackground);
        }
        var latest = new ServerIdentity(
                own.current(), authorities.map(Reloading::current).orElse(List.of()));
        if (!latest.equals(identity)) {
            identity = latest;
        }
        return identity;
    }

    private void reload() {
        var _ = own.reload();
        authorities.ifPresent(Reloading::reload);
    }

    /** Reads the files, and describes the certificate that is served from now on. */
    public CertificateStatus status() {
        reload();
        return new CertificateStatus(CertificateStatus.firstToExpire(own.current()), own.fault(), own.rejection());
    }

    /** Like {@link #status}, for the clients' CAs. */
    public Optional<CertificateStatus> authoritiesStatus() {
        reload();
        return authorities.map(one ->
                new CertificateStatus(CertificateStatus.lastToExpire(one.current()), one.fault(), one.rejection()));
    }
}
