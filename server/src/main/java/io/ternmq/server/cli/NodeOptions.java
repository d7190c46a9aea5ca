package io.ternmq.server.cli;

import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.ServerOptions;
import io.ternmq.cli.terminal.UsageException;
import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.NodeIdentity;
import io.ternmq.cluster.config.NodeTlsMode;
import io.ternmq.cluster.control.ShardsControl;
import io.ternmq.server.settings.NodeTls;
import io.ternmq.server.settings.SettingsReader;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Options that select the node through which a command reaches the cluster. */
final class NodeOptions {
    private static final String DEFAULT_NODE = "127.0.0.1:10911";

    private final CommandContext context;

    @Mixin
    private final ServerOptions server = new ServerOptions();

    @Option(
            names = "--node",
            paramLabel = "ADDRESS",
            description =
                    "the broker address of any node, HOST:PORT (default: found through --connect, else $TERN_NODE,"
                            + " else found through $TERN_CONNECT, else " + DEFAULT_NODE + ")")
    private @Nullable String node;

    private @Nullable NodeAddress resolved;

    NodeOptions(CommandContext context) {
        this.context = context;
    }

    ShardsControl connect() throws IOException {
        return connect(address());
    }

    ShardsControl connect(NodeAddress other) throws IOException {
        return ShardsControl.connect(other, identity());
    }

    NodeAddress address() {
        if (resolved == null) {
            resolved = address("--node", resolve());
        }
        return resolved;
    }

    private String resolve() {
        if (node != null) {
            return node;
        }
        String variable = System.getenv("TERN_NODE");
        if (server.isConnectGiven()
                || (variable == null
                        && (System.getenv("TERN_CONNECT") != null
                                || server.context().isPresent()))) {
            return server.brokerAddress(context).toString();
        }
        return Objects.requireNonNullElse(variable, DEFAULT_NODE);
    }

    private @Nullable NodeIdentity identity() {
        var settings = new SettingsReader();
        server.configFile().ifPresent(settings::file);
        NodeIdentity configured = NodeTls.identity(settings.settings());
        String secretFile = System.getenv("TERN_CLUSTER_SECRET_FILE");
        return configured != null || secretFile == null || secretFile.isEmpty()
                ? configured
                : NodeTls.ofSecret(secretFile, NodeTlsMode.REQUIRED);
    }

    static NodeAddress address(String name, String text) {
        try {
            return NodeAddress.parse(text);
        } catch (IllegalArgumentException e) {
            throw new UsageException(name + ": " + e.getMessage());
        }
    }
}
