package io.ternmq.checker.testbed;

/** The JVM options of servers and commands. */
public enum Jvm {
    /** {@link Testbed#JVM_OPTIONS} and a small heap. */
    LIGHT,
    /** Only those of the launcher. */
    SHIPPED
}
