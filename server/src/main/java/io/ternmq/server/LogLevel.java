package io.ternmq.server;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** How much the server logs. */
public enum LogLevel {
    ERROR,
    WARN,
    INFO,
    DEBUG;

    private static final String DEFAULT_PROPERTY = "tern.log";

    /** Sets the level that the system property {@code tern.log} names, by default info. */
    public static void applyDefault(LoggerContext context) {
        apply(context, Level.toLevel(System.getProperty(DEFAULT_PROPERTY), Level.INFO));
    }

    static void apply(ServerConfig config) {
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
            if (config.isSet(ServerSetting.LOGGING_LEVEL)) {
                apply(
                        context,
                        Level.toLevel(config.get(ServerSetting.LOGGING_LEVEL).name()));
            } else {
                applyDefault(context);
            }
        }
    }

    private static void apply(LoggerContext context, Level level) {
        // At debug level, libraries log what they transfer, such as gRPC's frames with signatures and message bodies.
        context.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(level.isGreaterOrEqual(Level.INFO) ? level : Level.INFO);
        context.getLogger("io.ternmq").setLevel(level);
        context.getLogger("io.netty").setLevel(Level.WARN);
        context.getLogger("org.apache.ratis").setLevel(Level.DEBUG.isGreaterOrEqual(level) ? Level.INFO : Level.ERROR);
        // ZooKeeper's client logs a stack trace for each attempt to connect, and at debug level the data that it reads.
        context.getLogger("org.apache.zookeeper").setLevel(Level.OFF);
    }
}
