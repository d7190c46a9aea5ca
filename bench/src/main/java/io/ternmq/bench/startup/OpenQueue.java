package io.ternmq.bench.startup;

import io.ternmq.TernMQ;
import java.lang.management.ClassLoadingMXBean;
import java.lang.management.ManagementFactory;

/** Opens the queue at an address in this fresh JVM, and prints the classes and the milliseconds that it took. */
public final class OpenQueue {
    private OpenQueue() {}

    public static void main(String[] address) {
        ClassLoadingMXBean classes = ManagementFactory.getClassLoadingMXBean();
        long classesBefore = classes.getTotalLoadedClassCount();
        long startNs = System.nanoTime();
        TernMQ queue = TernMQ.open(address[0]);
        long ms = (System.nanoTime() - startNs) / 1_000_000;
        long loaded = classes.getTotalLoadedClassCount() - classesBefore;
        queue.close();
        System.out.println(loaded + " " + ms);
    }
}
