package io.ternmq.server.cli;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.LayoutBase;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.ContextAwareBase;
import ch.qos.logback.core.spi.FilterReply;
import io.ternmq.server.diagnostics.RecentLog;
import io.ternmq.server.settings.LogLevel;
import java.time.Instant;
import org.slf4j.Logger;

/**
 * Configures Logback to write to standard error. Done in code, because parsing a configuration file and its patterns
 * would slow startup considerably.
 */
public final class LogLines extends ContextAwareBase implements Configurator {

    @Override
    public ExecutionStatus configure(LoggerContext context) {
        var layout = new Line();
        layout.setContext(context);
        layout.start();
        var encoder = new LayoutWrappingEncoder<ILoggingEvent>();
        encoder.setContext(context);
        encoder.setLayout(layout);
        encoder.start();
        var appender = new ConsoleAppender<ILoggingEvent>();
        appender.setContext(context);
        appender.setTarget("System.err");
        appender.setEncoder(encoder);
        appender.addFilter(new Filter<>() {
            // Suppresses the errors that Ratis logs for each request that arrives while a node is starting or
            // stopping. They are harmless, because Ratis retries these requests.
            @Override
            public FilterReply decide(ILoggingEvent event) {
                IThrowableProxy cause = event.getThrowableProxy();
                return cause != null && cause.getClassName().endsWith(".ServerNotReadyException")
                        ? FilterReply.DENY
                        : FilterReply.NEUTRAL;
            }
        });
        appender.start();
        context.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(appender);
        LogLevel.applyDefault(context);
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    /** Formats time, level, simple class name and message. */
    private static final class Line extends LayoutBase<ILoggingEvent> {
        @Override
        public String doLayout(ILoggingEvent event) {
            String logger = event.getLoggerName();
            var line = new StringBuilder()
                    .append(Instant.ofEpochMilli(event.getTimeStamp()))
                    .append(' ')
                    .append(event.getLevel())
                    .append(' ')
                    .append(logger, logger.lastIndexOf('.') + 1, logger.length())
                    .append(": ")
                    .append(event.getFormattedMessage())
                    .append(System.lineSeparator());
            if (event.getThrowableProxy() != null) {
                line.append(ThrowableProxyUtil.asString(event.getThrowableProxy()));
            }
            String text = line.toString();
            RecentLog.OF_PROCESS.add(text);
            return text;
        }
    }
}
