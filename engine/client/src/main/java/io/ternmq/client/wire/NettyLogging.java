package io.ternmq.client.wire;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.layout.TTLLLayout;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import java.util.Iterator;
import org.slf4j.LoggerFactory;

/**
 * Silences Netty's DEBUG output if Logback is unconfigured. Logback's default logs everything from DEBUG up, which
 * prints sixty lines about the JVM before the first send. An explicit configuration is left alone.
 */
final class NettyLogging {

    private NettyLogging() {}

    /** Must be called before Netty is used. */
    static void keepDebugOffUnconfiguredConsoles() {
        try {
            if (LoggerFactory.getILoggerFactory() instanceof LoggerContext logback) {
                keepDebugOff(logback);
            }
        } catch (LinkageError otherLogging) {
            // Logback is not on the class path.
        }
    }

    static void keepDebugOff(LoggerContext logback) {
        Logger netty = logback.getLogger("io.netty");
        if (netty.getLevel() == null && isUnconfigured(logback)) {
            netty.setLevel(Level.INFO);
        }
    }

    /** Only Logback's default configuration uses this layout. */
    private static boolean isUnconfigured(LoggerContext logback) {
        Iterator<Appender<ILoggingEvent>> appenders =
                logback.getLogger(Logger.ROOT_LOGGER_NAME).iteratorForAppenders();
        return appenders.hasNext()
                && appenders.next() instanceof ConsoleAppender<ILoggingEvent> console
                && console.getEncoder() instanceof LayoutWrappingEncoder<ILoggingEvent> encoder
                && encoder.getLayout() instanceof TTLLLayout;
    }
}
