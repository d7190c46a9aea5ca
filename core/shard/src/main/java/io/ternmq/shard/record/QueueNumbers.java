package io.ternmq.shard.record;

import java.util.StringJoiner;

/** Formats queue numbers as ranges for log dumps, such as {@code [3, 8..4607]}, because a topic may have thousands. */
final class QueueNumbers {
    private QueueNumbers() {}

    static String show(int[] queueNos) {
        StringJoiner runs = new StringJoiner(", ", "[", "]");
        int end;
        for (int begin = 0; begin < queueNos.length; begin = end) {
            end = endOfRun(queueNos, begin);
            String first = String.valueOf(queueNos[begin]);
            runs.add(end == begin + 1 ? first : first + ".." + queueNos[end - 1]);
        }
        return runs.toString();
    }

    private static int endOfRun(int[] queueNos, int begin) {
        int end = begin + 1;
        while (end < queueNos.length && queueNos[end] == queueNos[end - 1] + 1) {
            end++;
        }
        return end;
    }
}
