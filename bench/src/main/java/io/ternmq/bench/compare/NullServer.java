package io.ternmq.bench.compare;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Runs the null responder, a server that only responds and stores nothing. The flush mode is ignored. */
record NullServer(Tool tool, Path workDirectory) implements Contender {
    @Override
    public String name() {
        return "null";
    }

    @Override
    public Server start(Flush flush) throws IOException, InterruptedException {
        ServerProcesses server = new ServerProcesses(workDirectory.resolve("logs"));
        server.start(
                "null-responder",
                tool.command("null-responder", List.of("--port", Integer.toString(Ports.NAME_SERVER))),
                Map.of(),
                Ports.NAME_SERVER);
        return server;
    }

    @Override
    public List<Path> distribution() {
        return List.of();
    }
}
