package io.ternmq.cluster.config;

import java.security.GeneralSecurityException;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;

/** The mutual TLS identity for inter-node traffic. */
public record NodeIdentity(GrpcTlsConfig tls, NodeTlsMode mode) {
    public NodeIdentity(KeyManager keys, TrustManager trust, NodeTlsMode mode) {
        this(new GrpcTlsConfig(keys, trust, true), mode);
    }

    public boolean connectsWithTls() {
        return mode != NodeTlsMode.ALLOWED;
    }

    public boolean requiresTls() {
        return mode == NodeTlsMode.REQUIRED;
    }

    /** Each factory has its own sessions, so that no connection skips the check of today's certificates. */
    public SSLSocketFactory newSocketFactory() throws SSLException {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(
                    new KeyManager[] {tls.getKeyManager().getKeyManager()},
                    new TrustManager[] {tls.getTrustManager().getTrustManager()},
                    null);
            return context.getSocketFactory();
        } catch (GeneralSecurityException e) {
            throw new SSLException(e);
        }
    }

    public Parameters parameters() {
        var parameters = new Parameters();
        if (connectsWithTls()) {
            GrpcConfigKeys.TLS.setConf(parameters, tls);
        }
        return parameters;
    }
}
