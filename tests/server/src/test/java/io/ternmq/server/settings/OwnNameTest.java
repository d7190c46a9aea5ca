package io.ternmq.server.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.tls.ServerTls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Containers are started before name servers know them. */
class OwnNameTest {
    private static final InetAddress HERE = InetAddress.getLoopbackAddress();
    private static final InetAddress ELSEWHERE = HostAddress.of(new byte[] {(byte) 192, 0, 2, 77}, 1)
            .toSocketAddress()
            .getAddress();

    private final Map<String, InetAddress> known = new HashMap<>();
    private int seconds;

    @Test
    void waitsUntilTheAdvertisedNameIsKnown() throws IOException {
        await(() -> known("mq-0", HERE), settings("server.advertise=mq-0"));
        assertThat(seconds).isEqualTo(1);
    }

    @Test
    void aNodeWaitsForItsOwnNameAndNotForThoseOfOthers() throws IOException {
        await(() -> known("mq-1", HERE), settings("cluster.nodes=mq-0:10911,mq-1:10911,mq-2:10911"));
        assertThat(seconds).isEqualTo(1);
    }

    @Test
    void aNodeWaitsWhileItsNameLeadsToTheContainerThatItWasBefore() throws IOException {
        known("mq-0", ELSEWHERE);
        await(() -> known("mq-0", HERE), settings("cluster.nodes=mq-0:10911,mq-1:10911", "server.advertise=mq-0"));
        assertThat(seconds).isEqualTo(1);
    }

    @Test
    void theListenAddressIdentifiesOneOfSeveralNodesOnAMachine() {
        var nodes = List.of(NodeAddress.parse("127.0.0.1:10911"), NodeAddress.parse("127.0.0.2:10911"));
        assertThat(NodeConfig.findSelf(settings("server.host=127.0.0.1"), nodes, 10911))
                .isEqualTo(nodes.get(0));
        assertThat(NodeConfig.findSelf(settings("server.host=127.0.0.2"), nodes, 10911))
                .isEqualTo(nodes.get(1));
        assertThatThrownBy(() -> NodeConfig.findSelf(settings("server.host=0.0.0.0"), nodes, 10911))
                .hasMessageContaining("server.advertise");
    }

    @Test
    void aSingleServerCanAdvertiseAGatewayAddress() throws IOException {
        known("mq", ELSEWHERE);
        await(() -> {}, settings("server.advertise=mq"));
        assertThat(seconds).isZero();
    }

    @Test
    void saysAfterAMinuteWhichNameIsNotKnown() {
        assertThatThrownBy(() -> await(() -> {}, settings("server.advertise=mq-0")))
                .isInstanceOf(SettingException.class)
                .hasMessage("server.advertise: 'mq-0' (expected: an address, or a name that resolves to one)");
        assertThat(seconds).isEqualTo(60);
    }

    @Test
    void canBeStoppedWhileItWaits() {
        AdvertisedHostResolver own = new AdvertisedHostResolver(this::find, () -> seconds++);
        assertThatThrownBy(() -> own.awaitResolved(settings("server.advertise=mq-0"), () -> seconds == 2))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("stopped while waiting");
    }

    @Test
    void aNodeAnswersHttpByTheNamesOfAllNodesSinceTheyHandRequestsOn() {
        var tls = new ServerTls(Optional.empty(), false);
        ServerConfig serverConfig = settings("cluster.nodes=mq-0:10911,MQ-1:10911");
        assertThat(HttpPlan.of(serverConfig, tls).hostNames()).contains("mq-0", "mq-1");
    }

    private void await(Runnable afterASecond, ServerConfig serverConfig) throws IOException {
        new AdvertisedHostResolver(this::find, () -> {
                    seconds++;
                    afterASecond.run();
                })
                .awaitResolved(serverConfig, () -> false);
    }

    private void known(String host, InetAddress address) {
        known.put(host, address);
    }

    private InetAddress find(String host) throws UnknownHostException {
        InetAddress address = known.get(host);
        if (address == null) {
            throw new UnknownHostException(host);
        }
        return address;
    }

    private static ServerConfig settings(String... keysAndValues) {
        var reader = new SettingsReader();
        for (String keyAndValue : keysAndValues) {
            int equals = keyAndValue.indexOf('=');
            reader.text(keyAndValue.substring(0, equals), keyAndValue.substring(equals + 1), "the test");
        }
        return reader.settings();
    }
}
