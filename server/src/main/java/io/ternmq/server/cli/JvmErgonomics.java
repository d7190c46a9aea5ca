package io.ternmq.server.cli;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Chooses the options that override those in {@code bin/jvm}, which suit a small machine. The launchers leave this to
 * Java, because it knows the limits of containers and the CPU affinity on every system. It runs in a short-lived JVM
 * of its own, without the libraries.
 */
public final class JvmErgonomics {
    private static final long MIB = 1024 * 1024;
    private static final String SHARE = "MaxRAMPercentage";
    private static final List<String> OTHER_COLLECTORS =
            List.of("UseG1GC", "UseParallelGC", "UseZGC", "UseShenandoahGC", "UseEpsilonGC");

    // The defaults of the launchers and of heap.options.
    private static final long HEAP_PERCENT = 25;
    private static final long DEFAULT_HEAP_MIB_MAX = 1024;
    private static final long DIRECT_MIB_MIN = 96;

    /** Also in {@code bin/tern}, which does not run this class for a single server with fewer cores. */
    private static final long LARGE_CORES_MIN = 4;

    private static final long LARGE_HEAP_MIB_MIN = 768;
    /** What a server needs outside its heap with the options of a small machine. */
    private static final long OFF_HEAP_MIB = 384;

    private static final long YOUNG_MIB_PER_CORE = 32;
    private static final long DIRECT_MIB_PER_CORE = 64;
    private static final long DIRECT_MIB_MAX = 1024;

    private final JvmFlags user;
    private final long cores;
    private final long heapMib;
    private final long spareMib;

    private JvmErgonomics(JvmFlags user, int machineCores, long machineBytes) {
        this.user = user;
        cores = user.number("ActiveProcessorCount", machineCores);
        long memoryMib = user.number("MaxRAM", machineBytes) / MIB;
        long shareMib = memoryMib * user.number(SHARE, HEAP_PERCENT) / 100;
        long defaultMib = user.isSet(SHARE) ? shareMib : Math.min(DEFAULT_HEAP_MIB_MAX, shareMib);
        heapMib = user.number("MaxHeapSize", defaultMib * MIB) / MIB;
        spareMib = memoryMib - heapMib - OFF_HEAP_MIB;
    }

    /**
     * Prints the options on one line. The launcher renames the variables that every JVM reads, so that this JVM starts
     * none of the user's agents: {@code TERN_OPTS_BEFORE} has the options that precede the launcher's own, and
     * {@code TERN_OPTS_AFTER} those that follow them. {@code TERN_OPTS_HEAP} has the launcher's own heap sizes.
     *
     * @param arguments the role: {@code command}, {@code server} or {@code node}
     */
    public static void main(String[] arguments) throws IOException {
        var ergonomics = new JvmErgonomics(
                userFlags(System.getenv()),
                Runtime.getRuntime().availableProcessors(),
                ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getTotalMemorySize());
        List<JvmFlags> sources = new ArrayList<>();
        for (String variable : List.of("TERN_OPTS_BEFORE", "TERN_OPTS_HEAP", "TERN_OPTS_AFTER")) {
            sources.add(new JvmFlags(System.getenv().getOrDefault(variable, "")));
        }
        List<String> options = ergonomics.options(arguments[0]);
        options.addAll(HeapSizes.corrections(sources));
        System.out.println(String.join(" ", options));
    }

    private static JvmFlags userFlags(Map<String, String> variables) throws IOException {
        String heap = variables.getOrDefault("TERN_HEAP", "");
        String direct = variables.getOrDefault("TERN_DIRECT", "");
        return new JvmFlags(String.join(
                "\n",
                variables.getOrDefault("TERN_OPTS_BEFORE", ""),
                heap.isEmpty() ? "" : "-Xmx" + heap,
                direct.isEmpty() ? "" : "-XX:MaxDirectMemorySize=" + direct,
                variables.getOrDefault("TERN_OPTS_AFTER", "")));
    }

    private List<String> options(String role) {
        boolean isServer = !role.equals("command");
        // Half of the spare memory is for G1's own tables, and half for more direct memory.
        boolean hasMemory = isServer && heapMib >= LARGE_HEAP_MIB_MIN && spareMib >= heapMib / 4;
        boolean isLarge = hasMemory && cores >= LARGE_CORES_MIN;
        // Ratis keeps recent entries on the heap for so long that the serial collector would promote them all.
        boolean isNodeWithRoom = hasMemory && role.equals("node") && cores > 1;
        List<String> options = new ArrayList<>(collector(isLarge || isNodeWithRoom));
        boolean isSerial = options.isEmpty();
        if (isLarge && !isSerial) {
            options.addAll(youngGeneration());
        }
        if (isLarge && !user.isSet("MaxDirectMemorySize")) {
            long wantedMib = Math.min(DIRECT_MIB_MAX, cores * DIRECT_MIB_PER_CORE);
            options.add("-XX:MaxDirectMemorySize=" + Math.min(wantedMib, DIRECT_MIB_MIN + spareMib / 2) + "m");
        }
        if (isServer && user.isSet(SHARE)) {
            // heap.options would cap the share, and override one from the variables that precede it.
            options.add("-XX:ErgoHeapSizeLimit=" + user.number("ErgoHeapSizeLimit", 0));
            options.add("-XX:" + SHARE + "=" + user.text(SHARE));
        }
        return options;
    }

    private List<String> collector(boolean prefersG1) {
        if (OTHER_COLLECTORS.stream().anyMatch(user::isOn)) {
            return List.of("-XX:-UseSerialGC");
        }
        return prefersG1 && !user.isOn("UseSerialGC") && !user.isSet("UseG1GC")
                ? List.of("-XX:-UseSerialGC", "-XX:+UseG1GC")
                : List.of();
    }

    private List<String> youngGeneration() {
        if (Stream.of("NewSize", "MaxNewSize", "NewRatio").anyMatch(user::isSet)) {
            return List.of();
        }
        // The memory budget may fill 72 % of the heap, which must fit in the old generation.
        long youngMib = Math.min(cores * YOUNG_MIB_PER_CORE, heapMib / 4);
        String limit = "-XX:MaxNewSize=" + youngMib + "m";
        // From a small initial heap, G1 would only reach that limit after many collections.
        return Stream.of("InitialHeapSize", "InitialRAMPercentage", "MinHeapSize")
                        .anyMatch(user::isSet)
                ? List.of(limit)
                : List.of(limit, "-Xms" + 2 * youngMib + "m");
    }
}
