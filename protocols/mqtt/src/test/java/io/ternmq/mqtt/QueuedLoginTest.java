package io.ternmq.mqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.admin.Role;
import io.ternmq.broker.account.Account;
import io.ternmq.broker.account.AccountRecords;
import io.ternmq.mqtt.connection.MqttConnectionLimits;
import io.ternmq.protocol.access.AccessMode;
import io.ternmq.protocol.access.PasswordHashing;
import io.ternmq.protocol.access.SecretKeys;
import io.ternmq.shard.command.StateCommands;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class QueuedLoginTest {
    private final List<String> hashed = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Boolean> hashesMayEnd = new CompletableFuture<>();

    @Test
    void aDeviceThatGivesUpCostsNoHashAndOneThatWaitsDoesNotTimeOut(@TempDir Path data) throws Exception {
        try (var server = new MqttFixture(data)) {
            List<Socket> busy = new ArrayList<>();
            for (String name : List.of("busy", "patient", "impatient")) {
                var account = new Account(name, Role.OPERATOR, true, name, null, List.of(), 1, 0, null);
                server.<Account>commit(outcome -> StateCommands.put(AccountRecords.USERS.key(name), account, outcome));
            }
            server.broker().authentication().configure(AccessMode.REQUIRED, SecretKeys.NONE, new PausedHashing());
            try (Socket silent = open(server);
                    Socket patient = open(server);
                    Socket impatient = open(server)) {
                for (int i = 0; i < PasswordHashing.PARALLEL_MAX; i++) {
                    busy.add(open(server));
                    logIn(busy.get(i), "busy");
                }
                await().until(() -> hashed.size() == busy.size());
                logIn(patient, "patient");
                logIn(impatient, "impatient");

                impatient.shutdownOutput();
                assertThat(impatient.getInputStream().read()).isNegative();
                server.clock.advance(2 * MqttConnectionLimits.DEFAULT.connectMs());
                assertThat(silent.getInputStream().read()).isNegative();
                hashesMayEnd.complete(true);

                assertThat(patient.getInputStream().readNBytes(4)).containsExactly(0x20, 2, 0, 0);
                assertThat(hashed).hasSize(busy.size() + 1).containsOnly("busy", "patient");
            } finally {
                hashesMayEnd.complete(true);
                for (Socket socket : busy) {
                    socket.close();
                }
            }
        }
    }

    private static Socket open(MqttFixture server) throws IOException {
        var socket = new Socket(InetAddress.getLoopbackAddress(), server.port());
        socket.setSoTimeout(60_000);
        return socket;
    }

    /** Uses the name as client id, user and password. */
    private static void logIn(Socket socket, String name) throws IOException {
        var packet = new ByteArrayOutputStream();
        var fields = new DataOutputStream(packet);
        fields.write(new byte[] {0x10, (byte) (16 + 3 * name.length())});
        fields.writeUTF("MQTT");
        fields.write(new byte[] {4, (byte) 0xC2, 0, 0});
        for (int i = 0; i < 3; i++) {
            fields.writeUTF(name);
        }
        packet.writeTo(socket.getOutputStream());
    }

    private final class PausedHashing implements PasswordHashing {
        @Override
        public String hash(String password) {
            return password;
        }

        @Override
        public boolean matches(String password, String hash) {
            hashed.add(password);
            return hashesMayEnd.join() && password.equals(hash);
        }
    }
}
