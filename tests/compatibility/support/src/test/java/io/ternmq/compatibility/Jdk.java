package io.ternmq.compatibility;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A JDK, by its folder. */
record Jdk(Path home) {

    /** The one that the tests run on. */
    static Jdk own() {
        return new Jdk(Path.of(System.getProperty("java.home")));
    }

    /** Returns a modifiable command for a JVM that lives for seconds, and so spends most of its time starting. */
    List<String> shortLived(String... arguments) {
        var words = new ArrayList<>(List.of(
                command(),
                ServerProcess.QUICK_COMPILER,
                "-XX:+UseSerialGC",
                "-XX:MetaspaceSize=128m", // avoids full collections while classes load
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-BytecodeVerificationRemote"));
        String pages = System.getProperty("jvm.pages", "");
        if (!pages.isEmpty()) {
            words.add(pages);
        }
        words.addAll(List.of(arguments));
        return words;
    }

    /** What is started to run Java. */
    String command() {
        return home.resolve("bin").resolve("java").toString();
    }
}
