package io.ternmq.runtime.consume;

import io.ternmq.ClosedException;
import io.ternmq.engine.Engine;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.helpers.MessageFormatter;

/**
 * Logs the failures of one consumer without flooding the log. An exception has its stack trace logged once. Its next few
 * repeats get a line each, and the others are counted, and summarized every minute. After a minute without a repeat, it
 * counts as new. Thread-safe.
 */
final class FailureLog {

    static final Duration INTERVAL = Duration.ofMinutes(1);

    /** The lines for one kind of failure, before its repeats are only counted. */
    static final int LINES_MAX = 10;

    /** Further kinds of failure are counted together. */
    static final int KINDS_MAX = 64;

    /** A chain of causes can be circular. */
    private static final int CAUSES_MAX = 8;

    private static final Kind OTHERS = new Kind("", 0);

    /** @param trace a hash of the exception's classes and stack frames. Its text usually differs for each message */
    private record Kind(String format, int trace) {}

    private record Line(String format, List<Object> arguments, Throwable failure) {
        String text() {
            return MessageFormatter.arrayFormat(format, arguments.toArray(), null)
                    .getMessage();
        }
    }

    private static final class Repeats {
        int lineCount;
        long omittedCount;
        boolean isRecent;

        @Nullable
        Line lastOmitted;
    }

    private enum Detail {
        STACK_TRACE,
        LINE,
        COUNT
    }

    private final Logger log;
    private final Engine.Scheduler scheduler;
    private final Map<Kind, Repeats> kinds = new HashMap<>();
    private Engine.@Nullable Scheduled timer;

    FailureLog(Engine.Scheduler scheduler) {
        this(LoggerFactory.getLogger(FailureLog.class), scheduler);
    }

    FailureLog(Logger log, Engine.Scheduler scheduler) {
        this.log = log;
        this.scheduler = scheduler;
    }

    /** @param format a constant, with SLF4J's placeholders */
    void warn(Throwable failure, String format, Object... arguments) {
        write(new Line(format, List.of(arguments), failure), traceOf(failure), true);
    }

    /** For a failure of the queue, whose stack trace tells nothing. */
    void warnBriefly(Throwable failure, String format, Object... arguments) {
        write(
                new Line(format, List.of(arguments), failure),
                failure.getClass().getName().hashCode(),
                false);
    }

    private void write(Line line, int trace, boolean wantsTrace) {
        Detail detail = count(line, trace);
        if (detail == Detail.STACK_TRACE && wantsTrace) {
            log.warn("{}", line.text(), line.failure);
        } else if (detail != Detail.COUNT) {
            log.warn("{}: {}", line.text(), FailureText.of(line.failure));
        } else if (log.isDebugEnabled()) {
            log.debug("{}: {}", line.text(), FailureText.of(line.failure));
        }
    }

    private synchronized Detail count(Line line, int trace) {
        Kind kind = new Kind(line.format, trace);
        boolean isNew = false;
        if (!kinds.containsKey(kind)) {
            isNew = kinds.size() < KINDS_MAX && kinds.keySet().stream().noneMatch(known -> known.trace == trace);
            kind = kinds.size() < KINDS_MAX ? kind : OTHERS;
        }
        Repeats repeats = kinds.computeIfAbsent(kind, _ -> new Repeats());
        repeats.isRecent = true;
        if (timer == null) {
            startInterval();
        }
        if (repeats.lineCount < LINES_MAX) {
            repeats.lineCount++;
            return isNew ? Detail.STACK_TRACE : Detail.LINE;
        }
        repeats.omittedCount++;
        repeats.lastOmitted = line;
        return Detail.COUNT;
    }

    private synchronized void endInterval() {
        kinds.values().removeIf(repeats -> !repeats.isRecent);
        summarize();
        timer = null;
        if (!kinds.isEmpty()) {
            startInterval();
        }
    }

    private void startInterval() {
        try {
            timer = scheduler.schedule(INTERVAL, this::endInterval);
        } catch (ClosedException closed) {
            timer = () -> {}; // a handler has outlived its queue
        }
    }

    private void summarize() {
        for (Repeats repeats : kinds.values()) {
            Line last = repeats.lastOmitted;
            if (last == null) {
                repeats.lineCount = 0; // rare failures keep their own lines
            } else {
                log.warn(
                        "{} more failures in the last minute, the last of which: {}: {}",
                        repeats.omittedCount,
                        last.text(),
                        FailureText.of(last.failure));
            }
            repeats.omittedCount = 0;
            repeats.lastOmitted = null;
            repeats.isRecent = false;
        }
    }

    /** Logs the repeats that are not summarized yet. */
    synchronized void close() {
        summarize();
        kinds.clear();
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }

    /** Leaves out the frames below the handler, which differ between a batch and a message that is tried alone. */
    private static int traceOf(Throwable failure) {
        int hash = 1;
        Throwable cause = failure;
        for (int depth = 0; cause != null && depth < CAUSES_MAX; depth++, cause = cause.getCause()) {
            hash = 31 * hash + cause.getClass().getName().hashCode();
            for (StackTraceElement frame : cause.getStackTrace()) {
                if (frame.getClassName().equals(HandlerInvoker.class.getName())) {
                    break;
                }
                hash = 31 * hash + frame.hashCode();
            }
        }
        return hash;
    }
}
