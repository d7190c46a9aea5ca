package io.ternmq.client.member;

import java.util.Map;

/** Formats a thread dump of this process. */
final class ThreadStacks {

    private ThreadStacks() {}

    static String text() {
        StringBuilder text = new StringBuilder();
        for (Map.Entry<Thread, StackTraceElement[]> thread :
                Thread.getAllStackTraces().entrySet()) {
            text.append(thread.getKey().getName())
                    .append(' ')
                    .append(thread.getKey().getState());
            for (StackTraceElement call : thread.getValue()) {
                text.append("\n    ").append(call);
            }
            text.append("\n\n");
        }
        return text.toString();
    }
}
