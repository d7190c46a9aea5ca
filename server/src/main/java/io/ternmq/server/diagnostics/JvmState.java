package io.ternmq.server.diagnostics;

import com.sun.management.UnixOperatingSystemMXBean;
import io.ternmq.admin.NodeReport;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.lang.management.ThreadInfo;
import java.util.List;

/** Reads this JVM's resources and threads. */
public final class JvmState {
    private static final int FRAMES_MAX = 64;

    private JvmState() {}

    public static NodeReport.ProcessUse use(int connectionsMax) {
        long liveBytes = ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP)
                .mapToLong(JvmState::liveBytes)
                .sum();
        long heapBytes = Runtime.getRuntime().maxMemory();
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                ? new NodeReport.ProcessUse(
                        unix.getOpenFileDescriptorCount(),
                        unix.getMaxFileDescriptorCount(),
                        connectionsMax,
                        liveBytes,
                        heapBytes)
                : new NodeReport.ProcessUse(0, 0, connectionsMax, liveBytes, heapBytes);
    }

    /** Until the old generation is first collected, all that it holds counts. Only that pool has a usage threshold. */
    private static long liveBytes(MemoryPoolMXBean pool) {
        MemoryUsage collected = pool.getCollectionUsage();
        long bytes = collected == null ? 0 : collected.getUsed();
        return bytes == 0 && pool.isUsageThresholdSupported() ? pool.getUsage().getUsed() : bytes;
    }

    /** Describes the JVM. System properties from the command line are left out, because they may hold secrets. */
    public static String description() {
        var text = new StringBuilder();
        for (String key : List.of("java.vm.name", "java.runtime.version", "os.name", "os.version", "os.arch")) {
            text.append(key).append('=').append(System.getProperty(key)).append('\n');
        }
        text.append("cores=").append(Runtime.getRuntime().availableProcessors()).append('\n');
        text.append("uptime-ms=")
                .append(ManagementFactory.getRuntimeMXBean().getUptime())
                .append('\n');
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> option.startsWith("-X") && !option.startsWith("-XX:On"))
                .forEach(option -> text.append("option=").append(option).append('\n'));
        ManagementFactory.getGarbageCollectorMXBeans()
                .forEach(collector -> text.append("gc=%s: %d collections, %d ms\n"
                        .formatted(
                                collector.getName(), collector.getCollectionCount(), collector.getCollectionTime())));
        return text.toString();
    }

    public static String threadDump() {
        var text = new StringBuilder();
        for (ThreadInfo thread : ManagementFactory.getThreadMXBean().dumpAllThreads(false, false, FRAMES_MAX)) {
            text.append('"').append(thread.getThreadName()).append("\" ").append(thread.getThreadState());
            if (thread.getLockName() != null) {
                text.append(" on ").append(thread.getLockName());
            }
            if (thread.getLockOwnerName() != null) {
                text.append(" owned by \"").append(thread.getLockOwnerName()).append('"');
            }
            for (StackTraceElement frame : thread.getStackTrace()) {
                text.append("\n\tat ").append(frame);
            }
            text.append("\n\n");
        }
        return text.toString();
    }
}
