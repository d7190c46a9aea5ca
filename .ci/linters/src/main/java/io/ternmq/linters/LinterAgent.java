package io.ternmq.linters;

/**
 * An empty Java agent, whose manifest adds the linters to the system class path. The compiler then finds them there
 * instead of loading them again for each module, which saves about five minutes of CPU time.
 */
public final class LinterAgent {
    private LinterAgent() {}

    public static void premain(String unusedArguments) {}
}
