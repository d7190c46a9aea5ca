package io.ternmq.server;

import io.ternmq.protocol.state.StateTable;
import io.ternmq.server.settings.ServerConfig;
import io.ternmq.server.settings.ServerSetting;
import io.ternmq.server.settings.SettingsReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;

/** A server in this process, on a free port. */
public final class ServerFixture implements AutoCloseable {
    private final TernServer server;

    private ServerFixture(TernServer server) {
        this.server = server;
    }

    /** Everything on one port, with more settings as {@code key=value}. */
    public static ServerFixture start(Path dataDir, String... settings) {
        return start(dataDir, SystemEpochClock.INSTANCE, settings);
    }

    /** Starts on a port that no other process takes after the server has closed, unlike an ephemeral one. */
    public static ServerFixture startOnReservedPort(Path dataDir) {
        try {
            return start(dataDir, "broker.port=" + NodePorts.find(1).get(0));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static ServerFixture start(Path dataDir, EpochClock clock, String... settings) {
        try {
            return new ServerFixture(TernServer.start(settings(dataDir, settings), clock, SystemNanoClock.INSTANCE));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Everything on one port, with more settings as {@code key=value}. */
    public static ServerConfig settings(Path dataDir, String... settings) {
        var reader = new SettingsReader()
                .value(ServerSetting.DATA_DIR, dataDir.toString(), "test")
                .value(ServerSetting.NAME_SERVER_PORT, "0", "test")
                .value(ServerSetting.BROKER_PORT, "0", "test")
                .value(ServerSetting.GRPC_PORT, "0", "test")
                .value(ServerSetting.HTTP_PORTS, "0", "test")
                .value(ServerSetting.MQTT_PORTS, "0", "test")
                .value(ServerSetting.KAFKA_PORT, "0", "test");
        for (String setting : settings) {
            int equals = setting.indexOf('=');
            reader.text(setting.substring(0, equals), setting.substring(equals + 1), "test");
        }
        return reader.settings();
    }

    /** Returns the committed state of the metadata shard. */
    public StateTable state() {
        return server().node().router().metadata().catalog().table();
    }

    public TernServer server() {
        return server;
    }

    /** What {@code --connect} wants. */
    public String address() {
        return "127.0.0.1:" + server.nameServerPort();
    }

    @Override
    public void close() {
        server.close();
    }
}
