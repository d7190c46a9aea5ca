package io.ternmq.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.ternmq.pem.Pem;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** OpenSSL writes the files {@code pem} and {@code key}, and its client verifies what is served from them. */
@Tag("slow")
class OpenSslFilesTest {
    /** The function {@code issue KEY OPTIONS} prints a certificate from the intermediate CA. */
    private static final String FUNCTIONS = """
            set -e
            ec='ec -pkeyopt ec_paramgen_curve:P-256'
            issue() {
              openssl req -new -key $1 -subj /CN=${name:-mq} |
                openssl x509 -req -CA ca.pem -CAkey ca.key -extfile <(echo "${extension:-subjectAltName=DNS:mq}") "${@:2}"
            }
            chain() { { issue "$@"; cat ca.pem; } >pem; }
            generate() { openssl genpkey -quiet -out key -algorithm "$@"; chain key; }
            """;

    private static final String WORKING = "cat ec.pem ca.pem >pem; cp ec.key key\n";

    @TempDir
    private static Path folder;

    private static EventLoopGroup loop;

    @BeforeAll
    static void createAuthorities() throws Exception {
        assumeTrue(new ProcessBuilder("sh", "-c", "command -v openssl").start().waitFor() == 0, "needs openssl");
        loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        shell("""
                openssl req -x509 -nodes -newkey $ec -subj /CN=root -keyout root.key -out root.pem
                openssl req -x509 -nodes -newkey $ec -subj /CN=other -keyout other.key -out other.pem
                openssl req -x509 -nodes -newkey $ec -subj /CN=ca -keyout ca.key -out ca.pem -CA root.pem -CAkey root.key
                openssl req -new -key ca.key -subj /CN=ca |
                  openssl x509 -req -CA root.pem -CAkey root.key -days -1 -out expired-ca.pem
                openssl genpkey -algorithm $ec -out ec.key; issue ec.key >ec.pem
                openssl genpkey -quiet -algorithm rsa -out rsa.key; issue rsa.key | cat - ca.pem >rsa.pem
                printf '\\345\\257\\206\\347\\240\\201\\n' >chinese
                printf 'wrong\\r\\nsecret\\r\\n' | cat - chinese >passwords
                """);
    }

    @AfterAll
    static void stop() {
        if (loop != null) {
            loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).syncUninterruptibly();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "openssl ec -in ec.key -out key",
                "openssl ec -in ec.key -param_enc explicit -out key",
                "openssl ec -in ec.key -conv_form compressed -no_public -out key",
                "openssl ecparam -name secp521r1 -genkey -out key; chain key",
                "cp rsa.pem pem; openssl rsa -traditional -in rsa.key -out key",
                "generate rsa -pkeyopt rsa_keygen_primes:3",
                "generate rsa-pss",
                "generate rsa-pss -pkeyopt rsa_pss_keygen_md:sha384 -pkeyopt rsa_pss_keygen_mgf1_md:sha384"
                        + " -pkeyopt rsa_pss_keygen_saltlen:48",
                "generate ed25519",
                "openssl pkey -in ec.key -aes256 -passout pass:secret -out key",
                "openssl pkey -in ec.key -des3 -passout pass:secret -out key",
                "openssl pkcs8 -topk8 -in ec.key -v2 aes192 -v2prf hmacWithSHA1 -passout pass:secret -out key",
                "openssl pkcs8 -topk8 -in ec.key -v1 PBE-SHA1-3DES -passout pass:secret -out key",
                "openssl pkcs8 -topk8 -in ec.key -v2 aes128 -v2prf hmacWithSHA224 -passout pass:secret -out key",
                "openssl pkcs8 -topk8 -in ec.key -v2 aes256 -v2prf hmacWithSHA384 -passout pass:secret -out key",
                "openssl pkcs8 -topk8 -in ec.key -v2 des3 -v2prf hmacWithSHA512 -passout pass:secret -out key",
                "openssl pkcs8 -topk8 -in ec.key -v1 PBE-MD5-DES -provider legacy -provider default"
                        + " -passout pass:secret -out key",
                "openssl pkey -in ec.key -aes256 -passout file:chinese -out key",
                "openssl ec -in ec.key -aes128 -passout file:chinese -out key",
                "openssl ec -in ec.key -aes192 -passout pass:secret | tr -s '\\n' | sed 's/^/  /' >key",
                "openssl ec -in ec.key -aes256 -passout pass:secret -out key",
                "cp rsa.pem pem; openssl rsa -traditional -in rsa.key -des3 -passout pass:secret -out key",
                "openssl pkey -in ec.key -outform DER -out key",
                "openssl pkcs12 -export -in pem -inkey ec.key -passout pass:secret -out key; cp key pem",
                "openssl pkcs12 -export -in pem -inkey ec.key -passout pass: -out key; cp key pem",
                "openssl pkcs12 -export -in pem -inkey ec.key -passout pass: | openssl pkcs12 -nodes -passin pass: >key;"
                        + " cp key pem",
                "openssl crl2pkcs7 -nocrl -certfile ec.pem -certfile ca.pem -out pem",
                "cat ec.pem root.pem ca.pem >pem",
                "cat root.pem ca.pem ec.pem >pem",
                "cat ec.pem ec.pem ca.pem other.pem ca.pem >pem",
                "cat ec.pem expired-ca.pem ca.pem >pem",
                "issue ec.key -days -1 | cat - ec.pem ca.pem >pem",
                "openssl x509 -in ec.pem -addtrust serverAuth -setalias mq -trustout | cat - ca.pem >pem",
                "openssl x509 -in ec.pem -text | cat - ca.pem >pem; openssl pkey -in ec.key -text -out key",
                "sed -i 's/ CERT/ X509 CERT/' pem",
                "cat ec.pem ec.key ca.pem | tr -d '\\n' >pem; cp pem key",
                "for f in ec.pem ca.pem; do printf '\\357\\273\\277'; sed 's/$/\\r/' $f; done >pem"
            })
    void servesTheFiles(String commands) throws Exception {
        shell(WORKING + commands);
        ReloadingIdentity identity = load();

        assertThat(identity.status().fault()).isEmpty();
        assertThat(handshake(identity, "1_2 1_3")).contains("subject=CN=mq");
    }

    @Test
    void servesEd448ToAClientThatOffersIt() throws Exception {
        shell("generate ed448");

        assertThat(handshake(load(), "'1_2 -sigalgs ed448' '1_3 -sigalgs ed448'"))
                .contains("subject=CN=mq");
    }

    @ParameterizedTest
    @CsvSource(delimiterString = " => ", quoteCharacter = '"', textBlock = """
            chain ec.key -days -1 => CN=new expired on
            issue ec.key | cat - expired-ca.pem >pem => CN=ca expired on
            extension=extendedKeyUsage=clientAuth chain ec.key => does not permit server authentication
            issue ec.key >pem => lacks the intermediate certificate CN=ca
            generate rsa -pkeyopt rsa_keygen_bits:512 => a TLS handshake with the certificate CN=new fails
            generate ec -pkeyopt ec_paramgen_curve:secp256k1 => Java cannot sign with the key
            cp other.key key => does not match
            cp ca.key key => does not match
            cp rsa.key key => has no private key of the certificate's type
            openssl pkey -in ec.key -aes256 -passout pass:new -out key => the password is wrong
            openssl pkcs8 -topk8 -scrypt -in ec.key -passout pass:secret -out key => algorithm is not supported
            openssl ec -in ec.key -aes256 -passout pass:new -out key => the password is wrong
            openssl ec -in ec.key -camellia256 -passout pass:secret -out key => algorithm is not supported
            openssl pkey -in ec.key -camellia256 -passout pass:secret -out key => algorithm is not supported
            openssl pkey -in ec.key -aes256 -passout pass:secret | sed 3d >key => is encrypted
            head -c 700 rsa.pem >pem => is truncated
            : >key => has no private key
            : >pem => has no certificate
            rm pem => cannot read
            """)
    void aFaultyRenewalIsReportedAndLeavesTheWorkingCertificate(String commands, String cause) throws Exception {
        shell(WORKING);
        ReloadingIdentity identity = load();

        shell("name=new; " + commands);
        assertThat(identity.status().rejectedRenewal()).get().asString().contains(cause);
        assertThat(identity.status().fault()).isEmpty();
        assertThat(handshake(identity, "1_3")).contains("subject=CN=mq");

        shell("name=new; cp ec.key key; chain key");
        assertThat(identity.status().rejectedRenewal()).isEmpty();
        assertThat(handshake(identity, "1_3")).contains("subject=CN=new");
    }

    @ParameterizedTest
    @CsvSource({
        "DNS:mq.shop.test, DNS:www.other.test, true",
        "DNS:*.shop.test, DNS:*.test, true",
        "DNS:mq.shop.test, DNS:*.SHOP.test, false",
        "DNS:mq.shop.test, IP:127.0.0.1, false",
        "DNS:www.other.test, DNS:mq.shop.test, false"
    })
    void aRenewalMustKeepOneOfTheServersNames(String before, String after, boolean isRejected) throws Exception {
        shell(WORKING + "extension='subjectAltName=" + before + "' chain key");
        ReloadingIdentity identity = load();

        shell("name=new; extension='subjectAltName=" + after + "' chain key");

        assertThat(identity.status()
                        .rejectedRenewal()
                        .filter(cause -> cause.contains("is for another host"))
                        .isPresent())
                .isEqualTo(isRejected);
        assertThat(handshake(identity, "1_3")).contains(isRejected ? "subject=CN=mq" : "subject=CN=new");
    }

    @Test
    void aServerStartsWithACertificateThatCannotBeServedAndReportsIt() throws Exception {
        shell("generate rsa -pkeyopt rsa_keygen_bits:512");

        assertThat(load().status().fault()).get().asString().contains("a TLS handshake");
    }

    @Test
    void anAuthorityIsTrustedOnlyForWhatItsFileAllows() throws Exception {
        shell("""
                openssl x509 -in root.pem -addreject serverAuth -trustout >rejected.pem
                openssl x509 -in other.pem -addtrust emailProtection -trustout >>rejected.pem
                openssl x509 -in ca.pem -addtrust serverAuth -trustout | cat - rejected.pem >mixed.pem
                """);

        assertThat(Pem.trustStore(folder.resolve("mixed.pem")).size()).isOne();
        assertThatThrownBy(() -> Pem.trustStore(folder.resolve("rejected.pem")))
                .hasMessageContaining("has no certificate that is trusted for [server authentication]");
    }

    private static ReloadingIdentity load() {
        return new ReloadingIdentity(
                new TlsFiles(
                        folder.resolve("pem"),
                        folder.resolve("key"),
                        Optional.empty(),
                        Optional.of(folder.resolve("passwords"))),
                Set.of("mq.shop.test", "127.0.0.1"));
    }

    /** Returns the output of OpenSSL's client, which trusts only the root. */
    private static String handshake(ReloadingIdentity identity, String versions) throws Exception {
        var detector = new TlsDetector(new ServerTls(Optional.of(identity), true), () -> 0, Runnable::run, why -> {});
        Channel listener = new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        channel.pipeline().addLast(detector.newHandler());
                    }
                })
                .bind(InetAddress.getLoopbackAddress(), 0)
                .sync()
                .channel();
        try {
            return shell("""
                    for version in %s; do
                      openssl s_client -tls$version -connect 127.0.0.1:%d -CAfile root.pem -no-CApath -no-CAstore \
                        -verify_return_error -nameopt RFC2253 </dev/null
                    done
                    """.formatted(versions, ((InetSocketAddress) listener.localAddress()).getPort()));
        } finally {
            listener.close().sync();
        }
    }

    private static String shell(String commands) throws Exception {
        Process process = new ProcessBuilder("bash", "-c", FUNCTIONS + commands)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }
}
