package io.ternmq.pem;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;

/**
 * Serves a certificate to a client in memory. Only a handshake shows whether this JVM can serve it: the key may be too
 * short, or of an algorithm that the JVM's security settings disable.
 */
final class TrialHandshake {
    private static final int BUFFER_BYTES = 128 * 1024;
    private static final int STEPS_MAX = 200;

    private TrialHandshake() {}

    static void run(PemIdentity identity) throws GeneralSecurityException {
        try {
            SSLContext context =
                    new TlsCredentials(identity, List.of(identity.chain().get(0))).newContext();
            SSLEngine client = context.createSSLEngine();
            SSLEngine server = context.createSSLEngine();
            client.setUseClientMode(true);
            server.setUseClientMode(false);
            client.beginHandshake();
            server.beginHandshake();
            ByteBuffer toServer = ByteBuffer.allocate(BUFFER_BYTES);
            ByteBuffer toClient = ByteBuffer.allocate(BUFFER_BYTES);
            ByteBuffer plain = ByteBuffer.allocate(BUFFER_BYTES);
            for (int i = 0; client.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING; i++) {
                if (i == STEPS_MAX) {
                    throw new SSLException("the handshake does not end");
                }
                step(client, toClient, toServer, plain);
                step(server, toServer, toClient, plain);
            }
        } catch (IOException | RuntimeException failed) {
            throw new GeneralSecurityException(
                    "a TLS handshake with the certificate " + identity + " fails: " + failed.getMessage(), failed);
        }
    }

    private static void step(SSLEngine engine, ByteBuffer in, ByteBuffer out, ByteBuffer plain) throws SSLException {
        switch (engine.getHandshakeStatus()) {
            case NEED_TASK -> engine.getDelegatedTask().run();
            case NEED_WRAP -> engine.wrap(ByteBuffer.allocate(0), out);
            default -> {
                engine.unwrap(in.flip(), plain);
                in.compact();
            }
        }
    }
}
