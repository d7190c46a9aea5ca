package io.ternmq.bench.compare;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A self-signed certificate for the loopback address, and the settings with which each side uses it. */
record LoopbackCertificate(Path certificate, Path key, Path both) {
    static LoopbackCertificate create(Path work) throws IOException, InterruptedException {
        Path folder = Directories.recreate(work.resolve("tls"));
        var files = new LoopbackCertificate(
                folder.resolve("cert.pem"), folder.resolve("key.pem"), folder.resolve("both.pem"));
        List<String> command = new ArrayList<>(
                List.of("openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=bench -addext subjectAltName=IP:127.0.0.1"
                        .split(" ", -1)));
        command.addAll(List.of("-out", files.certificate.toString(), "-keyout", files.key.toString()));
        Process openssl = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(openssl.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (openssl.waitFor() != 0) {
            throw new IOException("openssl could not create a certificate: " + output);
        }
        Files.writeString(files.both, Files.readString(files.key) + Files.readString(files.certificate));
        return files;
    }

    String[] ofTern() {
        return new String[] {"tls.certificate=" + certificate, "tls.key=" + key};
    }

    List<String> ofKafka() {
        return List.of(
                "listener.security.protocol.map=CONTROLLER:PLAINTEXT,SSL:SSL",
                "listeners=SSL://127.0.0.1:" + Ports.KAFKA + ",CONTROLLER://127.0.0.1:" + Ports.KAFKA_CONTROLLER,
                "advertised.listeners=SSL://127.0.0.1:" + Ports.KAFKA,
                "inter.broker.listener.name=SSL",
                "ssl.keystore.type=PEM",
                "ssl.keystore.location=" + both,
                "ssl.truststore.type=PEM",
                "ssl.truststore.location=" + certificate);
    }

    String ofClient() {
        return "security.protocol=SSL,ssl.truststore.type=PEM,ssl.truststore.location=" + certificate;
    }
}
