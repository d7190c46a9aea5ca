package io.ternmq.server;

import io.ternmq.server.cli.Main;
import java.io.File;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Command lines for the JVMs that tests start. These live for seconds, so the options favour a cheap start. */
public final class ChildJvm {
    /** The class path of the tests. The jars come first, because a {@link ClassArchive} cannot cover directories. */
    public static final String CLASS_PATH = Stream.of(
                    System.getProperty("java.class.path").split(File.pathSeparator))
            .sorted(Comparator.comparing(entry -> !entry.endsWith(".jar")))
            .collect(Collectors.joining(File.pathSeparator));

    private static final String HUGE_PAGES = "-XX:+UseTransparentHugePages";

    private ChildJvm() {}

    /** Runs {@code tern} with 128 MB of heap. */
    public static List<String> tern(String... arguments) {
        return command("128m", CLASS_PATH, Main.class.getName(), arguments);
    }

    /** Returns a modifiable command. The JVM exits if it runs out of heap. */
    public static List<String> command(String heap, String classPath, String mainClass, String... arguments) {
        List<String> command = java(heap);
        if (ManagementFactory.getRuntimeMXBean().getInputArguments().contains(HUGE_PAGES)) {
            command.add(HUGE_PAGES);
        }
        if (classPath.equals(CLASS_PATH)) {
            command.addAll(ClassArchive.options());
        }
        command.addAll(List.of("-cp", classPath, mainClass));
        command.addAll(List.of(arguments));
        return command;
    }

    static List<String> java(String heap) {
        return new ArrayList<>(List.of(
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
                "-Dorg.apache.ratis.thirdparty.io.netty.leakDetection.level=disabled",
                "-Dvertx.disableDnsResolver=true",
                "-Dvertx.disableFileCPResolving=true",
                "-XX:-UsePerfData",
                "-Dio.netty.tryReflectionSetAccessible=true",
                "-Dio.netty.machineId=00:00:00:00:00:01",
                "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED",
                "--add-opens=java.base/java.nio=ALL-UNNAMED",
                "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED"));
    }
}
