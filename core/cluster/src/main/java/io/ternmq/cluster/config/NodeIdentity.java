package io.ternmq.cluster.config;

import java.nio.file.Path;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;

/**
 * The mutual TLS identity for inter-node traffic. All files are PEM and are read at startup.
 *
 * @param certificate this node's certificate, valid for its advertised address
 * @param key the unencrypted PKCS#8 private key
 * @param authorities the CA certificates; they must issue certificates to this cluster's nodes only
 */
public record NodeIdentity(Path certificate, Path key, Path authorities) {
    public Parameters parameters() {
        var parameters = new Parameters();
        GrpcConfigKeys.TLS.setConf(
                parameters, new GrpcTlsConfig(key.toFile(), certificate.toFile(), authorities.toFile(), true));
        return parameters;
    }
}
