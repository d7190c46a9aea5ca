package io.ternmq.server;

import io.ternmq.server.cli.Main;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Command lines for the JVMs that tests start. These live for seconds, so the options favour a cheap start. */
public final class ChildJvm {
    public static final String CLASS_PATH = System.getProperty("java.class.path");

    private ChildJvm() {}

    /** Runs {@code tern} with 128 MB of heap. */
    public static List<String> tern(String... arguments) {
        return command("128m", CLASS_PATH, Main.class.getName(), arguments);
    }

    /** Returns a modifiable command. The JVM exits if it runs out of heap. */
    public static List<String> command(String heap, String classPath, String mainClass, String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx" + heap,
                "-XX:MaxDirectMemorySize=96m",
                "-XX:+ExitOnOutOfMemoryError",
                "-XX:+UseSerialGC",
                "-XX:MetaspaceSize=128m", // no full collections while classes load
                "-XX:TieredStopAtLevel=1",
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-BytecodeVerificationRemote", // a quarter of the startup time
                // The rest is as in the distribution's bin/jvm/*.options.
                "-Dkeystore.pkcs12.keyPbeIterationCount=1",
                "-Dio.netty.leakDetection.level=disabled",
                "-Dio.netty.tryReflectionSetAccessible=true",
                "-Dio.netty.machineId=00:00:00:00:00:01",
                "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED",
                "--add-opens=java.base/java.nio=ALL-UNNAMED",
                "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
                "-cp",
                classPath,
                mainClass));
        command.addAll(List.of(arguments));
        return command;
    }
}
