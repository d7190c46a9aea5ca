package io.ternmq.server.diagnostics;

import io.ternmq.admin.NodeReport.CertificateExpiry;
import io.ternmq.pem.Pem;
import io.ternmq.pem.PemIdentity;
import io.ternmq.server.settings.Certificates;
import io.ternmq.server.settings.ServerConfig;
import io.ternmq.server.settings.ServerSetting;
import io.ternmq.server.settings.Setting;
import io.ternmq.tls.CertificateStatus;
import io.ternmq.tls.ReloadingIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Describes the certificates that a server uses. After a rejected renewal, they are not those in its files. */
public final class CertificateProbe {
    private final ServerConfig config;
    private final Instant now;
    private final List<CertificateExpiry> found = new ArrayList<>();

    private interface Reader {
        CertificateStatus read() throws IOException, GeneralSecurityException;
    }

    private CertificateProbe(ServerConfig config, Instant now) {
        this.config = config;
        this.now = now;
    }

    public static List<CertificateExpiry> inspect(ServerConfig config, Instant now) {
        var probe = new CertificateProbe(config, now);
        probe.addAll();
        return probe.found;
    }

    private void addAll() {
        add(
                ServerSetting.GRPC_CERTIFICATE,
                () -> Certificates.forClients(config, ServerSetting.GRPC_CERTIFICATE, ServerSetting.GRPC_KEY)
                        .status());
        add(ServerSetting.TLS_CERTIFICATE, () -> served().status());
        add(
                ServerSetting.TLS_CLIENT_AUTHORITIES,
                () -> served().authoritiesStatus().orElseThrow());
        add(
                ServerSetting.CLUSTER_TLS_CERTIFICATE,
                () -> Certificates.forNodes(config).status());
        add(
                ServerSetting.CLUSTER_TLS_AUTHORITIES,
                () -> Certificates.forNodes(config).authoritiesStatus());
        add(
                ServerSetting.REGISTRY_TLS_AUTHORITIES,
                () -> ofFile(CertificateStatus.lastToExpire(
                        Pem.certificates(path(ServerSetting.REGISTRY_TLS_AUTHORITIES)))));
        add(
                ServerSetting.REGISTRY_TLS_CERTIFICATE,
                () -> ofFile(CertificateStatus.firstToExpire(PemIdentity.read(
                        path(ServerSetting.REGISTRY_TLS_CERTIFICATE), path(ServerSetting.REGISTRY_TLS_KEY)))));
    }

    private ReloadingIdentity served() {
        return Certificates.forClients(config, ServerSetting.TLS_CERTIFICATE, ServerSetting.TLS_KEY);
    }

    private Path path(Setting<String> setting) {
        return Path.of(config.get(setting));
    }

    private static CertificateStatus ofFile(X509Certificate decisive) {
        return new CertificateStatus(decisive, Optional.empty(), Optional.empty());
    }

    private void add(Setting<String> setting, Reader reader) {
        if (List.of("", "java").contains(config.get(setting))) {
            return;
        }
        try {
            CertificateStatus status = reader.read();
            Instant notAfter = status.decisive().getNotAfter().toInstant();
            Optional<String> otherFault = status.fault().filter(fault -> notAfter.isAfter(now));
            found.add(new CertificateExpiry(
                    setting.key(),
                    otherFault.isPresent() ? null : notAfter,
                    otherFault.orElse(
                            status.decisive().getSubjectX500Principal().getName()),
                    status.rejectedRenewal().orElse(null)));
        } catch (IOException | GeneralSecurityException | IllegalArgumentException unusable) {
            found.add(new CertificateExpiry(setting.key(), null, String.valueOf(unusable.getMessage()), null));
        }
    }
}
