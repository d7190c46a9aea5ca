package io.ternmq.server.cli;

import io.ternmq.cli.terminal.UsageException;
import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.NodeIdentity;
import io.ternmq.cluster.control.ShardsControl;
import io.ternmq.server.NodeConfig;
import io.ternmq.server.SettingsReader;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options for the node through which a command reaches the cluster. */
final class NodeOptions {
    @Option(
            names = "--node",
            paramLabel = "ADDRESS",
            defaultValue = "${env:TERN_NODE:-127.0.0.1:10911}",
            description = "the broker address of any node, HOST:PORT (default: $TERN_NODE, else 127.0.0.1:10911)")
    private String node = "";

    @Option(
            names = "--config",
            paramLabel = "FILE",
            defaultValue = "${env:TERN_CONFIG:-}",
            description = "the node's configuration file, for its cluster.tls-* settings (default: $TERN_CONFIG)")
    private String config = "";

    ShardsControl connect() throws IOException {
        return connect(address());
    }

    /** Connects to the cluster through the given node. */
    ShardsControl connect(NodeAddress other) throws IOException {
        return ShardsControl.connect(other, identity());
    }

    NodeAddress address() {
        return address("--node", node);
    }

    private @Nullable NodeIdentity identity() {
        return config.isEmpty()
                ? null
                : NodeConfig.identity(new SettingsReader().file(Path.of(config)).settings());
    }

    static NodeAddress address(String name, String text) {
        try {
            return NodeAddress.parse(text);
        } catch (IllegalArgumentException e) {
            throw new UsageException(name + ": " + e.getMessage());
        }
    }
}
