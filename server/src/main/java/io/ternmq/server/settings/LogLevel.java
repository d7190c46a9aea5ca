package io.ternmq.server.settings;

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
        // Keep libraries at info or above. At debug level they log data, such as signatures and message bodies.
        context.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(level.isGreaterOrEqual(Level.INFO) ? level : Level.INFO);
        context.getLogger("io.ternmq").setLevel(level);
        context.getLogger("io.netty").setLevel(Level.WARN);
        // It warns of each stalled connection that we close, which our own log reports at a limited rate.
        context.getLogger("io.netty.handler.ssl.SslHandler").setLevel(Level.ERROR);
        context.getLogger("org.apache.ratis").setLevel(Level.DEBUG.isGreaterOrEqual(level) ? Level.INFO : Level.ERROR);
        // Turn off ZooKeeper's client log: it has a stack trace per connection attempt, and data at debug level.
        context.getLogger("org.apache.zookeeper").setLevel(Level.OFF);
    }
}
