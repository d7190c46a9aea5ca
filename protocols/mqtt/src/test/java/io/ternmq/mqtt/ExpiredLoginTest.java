package io.ternmq.mqtt;

import static io.ternmq.mqtt.WireClient.CLEAN;
import static io.ternmq.mqtt.WireClient.NONE;
import static io.ternmq.mqtt.WireClient.PUBACK;
import static io.ternmq.mqtt.WireClient.PUBCOMP;
import static io.ternmq.mqtt.WireClient.PUBLISH;
import static io.ternmq.mqtt.WireClient.PUBREC;
import static io.ternmq.mqtt.WireClient.PUBREL;
import static io.ternmq.mqtt.WireClient.QOS_1;
import static io.ternmq.mqtt.WireClient.QOS_2;
import static io.ternmq.mqtt.WireClient.WILL;
import static io.ternmq.mqtt.WireClient.props;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.admin.Grant;
import io.ternmq.admin.Role;
import io.ternmq.admin.common.DiscardReason;
import io.ternmq.broker.account.AccessToken;
import io.ternmq.broker.account.Account;
import io.ternmq.broker.account.AccountRecords;
import io.ternmq.broker.account.Secrets;
import io.ternmq.protocol.access.AccessMode;
import io.ternmq.protocol.access.PasswordHashing;
import io.ternmq.protocol.access.SecretKeys;
import io.ternmq.shard.command.StateCommands;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An expired login ends its connection. Only a revoked right ends what was accepted for its user. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Execution(ExecutionMode.SAME_THREAD)
class ExpiredLoginTest {
    private static final int NOT_AUTHORIZED = 0x87;
    private static final int WITH_LOGIN = 0xC0;
    private static final long TOKEN_S = 60;
    private static final WireClient.Props ONE_AT_A_TIME = props(0x11, 86_400L, 0x21, (short) 1);

    private WireScene scene;

    /** The test's user, topic and client id. */
    private String name;

    private WireClient operator;
    private Map<DiscardReason, Long> earlierDiscards;

    @BeforeAll
    void start(@TempDir Path data) {
        scene = new WireScene(data);
        putUser("operator", Role.OPERATOR, List.of());
        scene.server.broker().authentication().configure(AccessMode.REQUIRED, SecretKeys.NONE, PasswordHashing.NONE);
    }

    @BeforeEach
    void addUser() throws IOException {
        name = scene.name();
        putUser(
                name,
                Role.APPLICATION,
                List.of(Grant.parse("topic:" + name + "=send,receive"), Grant.parse("group:*=receive")));
        operator = connectOperator();
        earlierDiscards = scene.server.discards();
    }

    @AfterEach
    void closeClients() throws IOException {
        scene.closeClients();
    }

    @AfterAll
    void stop() throws IOException {
        scene.close();
    }

    @Test
    void theSessionKeepsItsBacklogAndWhatArrivesBeforeTheDisconnect() throws IOException {
        WireClient worker = resume().subscribed(name, 1);
        operator.store(QOS_1, name, "1").store(QOS_1, name, "2").store(QOS_1, name, "3");
        int first = worker.expect(PUBLISH).packetId();

        expireTokens();
        worker.reply(PUBACK, first).flush();
        operator.store(QOS_1, name, "4");
        worker.expectEnd(NOT_AUTHORIZED);
        operator.store(QOS_1, name, "5");

        // The periodic check may have closed the connection before the first message was acknowledged.
        WireClient resumed = resume();
        String next = resumed.take().payload();
        assertThat(next.equals("1") ? resumed.take().payload() : next).isEqualTo("2");
        for (String expected : List.of("3", "4", "5")) {
            assertThat(resumed.take().payload()).isEqualTo(expected);
        }
        assertThat(scene.server.discards()).isEqualTo(earlierDiscards);
    }

    @Test
    void anExchangeWithQos2ContinuesOnTheNextConnection() throws IOException {
        WireClient worker = resume().subscribed(name, 2);
        worker.publish(QOS_2, name, 7, NONE, "own").expectSuccess(PUBREC, 7);
        int own = worker.expect(PUBLISH).packetId();
        worker.reply(PUBREC, own).expectSuccess(PUBREL, own);

        expireTokens();
        operator.store(QOS_2, name, "next");
        worker.expectEnd(NOT_AUTHORIZED);

        WireClient resumed = resume().expectSuccess(PUBREL, own);
        resumed.reply(PUBREL, 7).expectSuccess(PUBCOMP, 7).reply(PUBCOMP, own);
        assertThat(resumed.take().payload()).isEqualTo("next");
        resumed.ping();
    }

    @Test
    void aSharedSubscriptionsMessagesWaitForTheNextMember() throws IOException {
        WireClient worker = resume().subscribed("$share/workers/" + name, 1);

        expireTokens();
        operator.store(QOS_1, name, "job");
        worker.expectEnd(NOT_AUTHORIZED);

        assertThat(resume().take().payload()).isEqualTo("job");
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 30})
    void theWillIsPublished(long delayS) throws IOException {
        operator.subscribed(name, 0);
        WireClient device = connectWithWill(delayS);

        expireTokens();
        device.send(0x00).drain();
        scene.advance(delayS);

        assertThat(operator.take().payload()).isEqualTo("gone");
    }

    /** A negative acknowledgement would make the client give up a message that its user may send. */
    @Test
    void aPublishOrSubscribeIsNotRejectedButLeftToTheNextConnection() throws IOException {
        WireClient publisher = resume();
        WireClient subscriber = scene.socket(5)
                .connect(WITH_LOGIN | CLEAN, 0, NONE, scene.name(), "", token(name, TOKEN_S))
                .accepted();

        expireTokens();

        publisher.publish(QOS_1, name, 1, NONE, "late").expectEnd(NOT_AUTHORIZED);
        subscriber.send(0x82, (short) 1, NONE, name, 1).expectEnd(NOT_AUTHORIZED);
        assertThat(scene.server.stored(name)).isNegative();
    }

    @Test
    void aRevokedRightDiscardsTheBacklogLaterMessagesAndTheWillAndCountsThem() throws IOException {
        WireClient worker = connectWithWill(0).subscribed(name, 1);
        WireClient witness = connectOperator().subscribed(name, 0);
        for (String payload : List.of("1", "2", "3")) {
            operator.store(QOS_1, name, payload);
            witness.take();
        }
        int first = worker.expect(PUBLISH).packetId();

        putUser(name, Role.APPLICATION, List.of());
        operator.store(QOS_1, name, "4");
        witness.take();
        worker.reply(PUBACK, first).flush();
        WireScene.until(() -> notAuthorizedCount() == 3);
        worker.drop();

        WireScene.until(() -> notAuthorizedCount() == 4);
        witness.ping();
    }

    private long notAuthorizedCount() {
        return scene.server.discards().getOrDefault(DiscardReason.MQTT_NOT_AUTHORIZED, 0L)
                - earlierDiscards.getOrDefault(DiscardReason.MQTT_NOT_AUTHORIZED, 0L);
    }

    private WireClient connectOperator() throws IOException {
        return scene.socket(5)
                .connect(WITH_LOGIN | CLEAN, 0, NONE, scene.name(), "", token("operator", 1_000 * TOKEN_S))
                .accepted();
    }

    private WireClient resume() throws IOException {
        return scene.socket(5)
                .connect(WITH_LOGIN, 0, ONE_AT_A_TIME, name, "", token(name, TOKEN_S))
                .accepted();
    }

    private WireClient connectWithWill(long delayS) throws IOException {
        String token = token(name, TOKEN_S);
        return scene.socket(5)
                .connect(WITH_LOGIN | WILL, 0, ONE_AT_A_TIME, name, props(0x18, delayS), name, "gone", "", token)
                .accepted();
    }

    private void expireTokens() {
        scene.server.clock.advance(TOKEN_S * 1_000);
    }

    private String token(String user, long seconds) {
        String secret = AccessToken.PREFIX + scene.name();
        long nowMs = scene.server.clock.time();
        var token = new AccessToken(Secrets.digest(secret), user, "", nowMs, nowMs + seconds * 1_000);
        scene.server.<AccessToken>commit(
                outcome -> StateCommands.put(AccountRecords.TOKENS.key(token.digest()), token, outcome));
        return secret;
    }

    private void putUser(String user, Role role, List<Grant> grants) {
        var account = new Account(user, role, true, null, null, grants, 1, 0, null);
        scene.server.<Account>commit(outcome -> StateCommands.put(AccountRecords.USERS.key(user), account, outcome));
    }
}
