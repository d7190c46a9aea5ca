package io.ternmq.tls;

import java.security.GeneralSecurityException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The server's TLS configuration. Changed files are reloaded, so a new certificate needs no restart. Thread-safe. */
public final class ServerTls {
    private final Optional<ReloadingIdentity> loaded;
    private final boolean isRequired;
    private final ClientAuthentication clientAuth;

    private @Nullable ServerIdentity selfSigned;

    /** @param loaded empty to use a self-signed certificate generated for this run */
    public ServerTls(Optional<ReloadingIdentity> loaded, boolean isRequired) {
        this(loaded, isRequired, ClientAuthentication.REQUIRED);
    }

    private ServerTls(Optional<ReloadingIdentity> loaded, boolean isRequired, ClientAuthentication clientAuth) {
        this.clientAuth = clientAuth;
        this.loaded = loaded;
        this.isRequired = isRequired;
    }

    /** Returns the configuration for a listener with its own rule for client certificates. */
    public ServerTls withClientAuth(ClientAuthentication rule) {
        return rule == clientAuth
                        || loaded.filter(ReloadingIdentity::hasAuthorities).isEmpty()
                ? this
                : new ServerTls(loaded, isRequired, rule);
    }

    public ClientAuthentication clientAuth() {
        return clientAuth;
    }

    public boolean isRequired() {
        return isRequired;
    }

    /**
     * Returns the current identity: the same object as before unless a renewal was loaded. Reads no file.
     *
     * @param nowMs epoch milliseconds
     */
    public synchronized ServerIdentity identity(long nowMs) {
        if (loaded.isPresent()) {
            return loaded.get().identity(nowMs);
        }
        if (selfSigned == null) {
            selfSigned = selfSigned(nowMs);
        }
        return selfSigned;
    }

    private static ServerIdentity selfSigned(long nowMs) {
        try {
            return ServerIdentity.selfSigned(nowMs);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("Failed to generate a self-signed certificate: " + e.getMessage(), e);
        }
    }
}
