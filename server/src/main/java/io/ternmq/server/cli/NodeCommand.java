package io.ternmq.server.cli;

import io.ternmq.cli.terminal.Console;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.StopSignal;
import io.ternmq.server.ClusteredServer;
import java.io.IOException;

/** {@code tern server} for a cluster node. A separate class, so that a standalone server loads no cluster classes. */
final class NodeCommand {
    private static final long POLL_MS = 100;

    private NodeCommand() {}

    static int serve(ServerArguments parsed, Console console) throws IOException {
        try (var signal = new StopSignal()) {
            var pod = new NodePod(parsed.settings(), System.getenv().getOrDefault("TERN_POD_UID", ""));
            pod.prepareReturn();
            try (ClusteredServer server = ClusteredServer.start(parsed.settings(), signal::isStopped)) {
                boolean isReady = server.isReady();
                var readiness = new NodeBanner(server.config(), server.kafkaPort(), isReady);
                console.out().println(parsed.json() ? readiness.json() : readiness.text());
                console.out().flush();
                var _ = server.failure().thenAccept(reason -> {
                    console.err().println("tern server: this node cannot continue: " + reason);
                    signal.fail();
                });
                if (isReady || awaitReady(server, signal)) {
                    pod.markMember();
                    if (!isReady && !parsed.json()) {
                        console.out().println(NodeBanner.headline(true));
                        console.out().flush();
                    }
                }
                signal.await();
            } catch (IOException e) {
                // After a stop signal, the exception only means that the node was stopped while it was still joining
                // its cluster.
                if (!signal.isStopped()) {
                    throw e;
                }
            }
            console.err().println("tern server: stopping");
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        return ExitStatus.OK;
    }

    /** Returns false if the signal came first. */
    private static boolean awaitReady(ClusteredServer server, StopSignal signal) throws InterruptedException {
        while (!signal.await(POLL_MS)) {
            if (server.isReady()) {
                return true;
            }
        }
        return false;
    }
}
