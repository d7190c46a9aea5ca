package io.ternmq.server.cli;

import io.ternmq.server.ClusteredServer;
import java.io.IOException;

/** {@code tern server} in a cluster. A class of its own: a server without one shall load nothing of it. */
final class NodeCommand {

    private NodeCommand() {}

    static int serve(ServerArguments parsed, Console console) throws IOException {
        try (var signal = new StopSignal()) {
            try (ClusteredServer server = ClusteredServer.start(parsed.settings(), signal::isStopped)) {
                var readiness = new NodeReadiness(server.place());
                console.out().println(parsed.json() ? readiness.json() : readiness.text());
                console.out().flush();
                var unused = server.failure().thenAccept(reason -> {
                    console.err().println("tern server: this node cannot continue: " + reason);
                    signal.fail();
                });
                signal.await();
            } catch (IOException e) {
                if (!signal.isStopped()) { // else it was still looking for its cluster
                    throw e;
                }
            }
            console.err().println("tern server: stopping");
        } catch (InterruptedException toldToEnd) {
            Thread.currentThread().interrupt();
        }
        return ExitStatus.OK;
    }
}
