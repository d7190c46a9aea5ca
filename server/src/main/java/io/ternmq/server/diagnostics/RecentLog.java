package io.ternmq.server.diagnostics;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Keeps the newest log lines of this process in memory, because the log is written only to standard error. Thread-safe.
 */
public final class RecentLog {
    /** Static, because the logging configuration is process-wide too. */
    public static final RecentLog OF_PROCESS = new RecentLog(256 * 1024);

    private static final int ENTRY_CHARS_MAX = 16 * 1024;

    private final int charsMax;
    private final Deque<String> entries = new ArrayDeque<>();
    private int chars;

    RecentLog(int charsMax) {
        this.charsMax = charsMax;
    }

    /** @param entry a line with its stack trace, if any, and its line separator */
    public synchronized void add(String entry) {
        String kept = entry.length() > ENTRY_CHARS_MAX ? entry.substring(0, ENTRY_CHARS_MAX) + "...\n" : entry;
        entries.addLast(kept);
        chars += kept.length();
        while (chars > charsMax) {
            chars -= entries.removeFirst().length();
        }
    }

    public synchronized String text() {
        return String.join("", entries);
    }
}
