package io.ternmq.client.member;

import io.ternmq.engine.VirtualThreads;

/** Formats a thread dump of this process, with its handlers' virtual threads. */
final class ThreadStacks {

    private static final int VIRTUAL_THREADS_MAX = 100;

    private ThreadStacks() {}

    static String text() {
        StringBuilder text = new StringBuilder();
        Thread.getAllStackTraces().forEach((thread, stack) -> append(text, thread, stack));
        VirtualThreads.running().stream()
                .limit(VIRTUAL_THREADS_MAX)
                .forEach(thread -> append(text, thread, thread.getStackTrace()));
        int omitted = VirtualThreads.running().size() - VIRTUAL_THREADS_MAX;
        if (omitted > 0) {
            text.append("and ").append(omitted).append(" more handlers on virtual threads\n");
        }
        return text.toString();
    }

    private static void append(StringBuilder text, Thread thread, StackTraceElement[] stack) {
        text.append(thread.getName()).append(' ').append(thread.getState());
        for (StackTraceElement call : stack) {
            text.append("\n    ").append(call);
        }
        text.append("\n\n");
    }
}
