package io.ternmq.server.cli;

import io.ternmq.broker.access.CannotListenException;
import io.ternmq.log.LogRefusedException;
import io.ternmq.server.OwnName;
import io.ternmq.server.ServerSetting;
import io.ternmq.server.SettingException;
import io.ternmq.server.TernServer;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.List;

/** {@code tern server}: runs until the process receives a stop signal. */
final class ServerCommand {

    private final Console console;

    ServerCommand(Console console) {
        this.console = console;
    }

    int run(List<String> arguments) {
        try {
            ServerArguments parsed = ServerArguments.parse(arguments);
            if (parsed.help()) {
                console.out().println(ServerHelp.text());
                console.out().flush();
                return ExitStatus.OK;
            }
            return serve(parsed);
        } catch (UsageException | SettingException wrong) {
            console.err().println("tern server: " + wrong.getMessage());
            console.err().println("Try 'tern server --help'.");
            return ExitStatus.USAGE;
        } catch (CannotListenException taken) {
            console.err()
                    .println("tern server: " + taken.getMessage()
                            + " (expected: a free port; --port, --set broker.port=…, grpc.port=… or"
                            + " http.port=… chooses another)");
            return ExitStatus.FAILED;
        } catch (IOException | LogRefusedException unusable) {
            console.err().println("tern server: data directory: " + reason(unusable));
            return ExitStatus.FAILED;
        }
    }

    /** Some file system exceptions have only the path as their message, so the class name is added as the cause. */
    private static String reason(Exception unusable) {
        boolean isBare = unusable instanceof FileSystemException file && file.getReason() == null;
        return unusable.getMessage() + (isBare ? ": " + unusable.getClass().getSimpleName() : "");
    }

    private int serve(ServerArguments parsed) throws IOException {
        return ServerSetting.isInCluster(parsed.settings()) ? NodeCommand.serve(parsed, console) : serveAlone(parsed);
    }

    private int serveAlone(ServerArguments parsed) throws IOException {
        try (var signal = new StopSignal()) {
            try {
                OwnName.await(parsed.settings(), signal::isStopped);
            } catch (IOException e) {
                console.err().println("tern server: " + e.getMessage());
                return ExitStatus.OK;
            }
            serveUntil(signal, parsed);
        } catch (InterruptedException toldToEnd) {
            Thread.currentThread().interrupt();
        }
        return ExitStatus.OK;
    }

    private void serveUntil(StopSignal signal, ServerArguments parsed) throws IOException, InterruptedException {
        try (TernServer server = TernServer.start(parsed.settings())) {
            var readiness = new Readiness(server);
            console.out().println(parsed.json() ? readiness.json() : readiness.text());
            console.out().flush();
            signal.await();
            console.err().println("tern server: stopping");
        }
    }
}
