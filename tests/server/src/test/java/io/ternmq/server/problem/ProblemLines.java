package io.ternmq.server.problem;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.LoggerFactory;

/** Collects the log lines about problems, of the servers that this thread starts from now on. */
final class ProblemLines implements AutoCloseable {
    /** A server's threads inherit this, which tells its lines from those of another test. A database queue's do not. */
    private static final ThreadLocal<ProblemLines> OWNER = new InheritableThreadLocal<>();

    private final Logger logger = (Logger) LoggerFactory.getLogger("io.ternmq.problems");
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            if (OWNER.get() == ProblemLines.this || OWNER.get() == null) {
                lines.add(event.getFormattedMessage());
            }
        }
    };

    ProblemLines() {
        OWNER.set(this);
        logger.setLevel(Level.INFO); // commands and other tests change the inherited level
        appender.start();
        logger.addAppender(appender);
    }

    String text() {
        return String.join("\n", lines);
    }

    @Override
    public void close() {
        logger.detachAppender(appender);
        OWNER.remove();
    }
}
