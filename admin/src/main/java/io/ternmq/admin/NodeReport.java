package io.ternmq.admin;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Measurements of one server process and its machine.
 *
 * @param started when the inspection began, by the node's clock
 * @param ended when it ended, by the node's clock
 * @param process null if the server is not running
 */
public record NodeReport(
        String version,
        Instant started,
        Instant ended,
        Disk disk,
        @Nullable ProcessUse process,
        Listener listener,
        List<CertificateExpiry> certificates) {

    /**
     * @param type the file system, such as ext4
     * @param reserveBytes sends are rejected below this free space
     * @param problem why the directory cannot be used; null if it can. The measurements are then 0
     */
    public record Disk(
            String directory,
            String type,
            long freeBytes,
            long totalBytes,
            long reserveBytes,
            long fsyncMedianMicros,
            long fsyncMaxMicros,
            @Nullable String problem) {}

    /**
     * @param openFilesMax 0 if the operating system does not report it
     * @param heapLiveBytes the heap in use after the last garbage collection
     */
    public record ProcessUse(
            long openFiles, long openFilesMax, int connectionsMax, long heapLiveBytes, long heapMaxBytes) {}

    /**
     * @param isRemotelyReachable whether the server listens on an address that other machines can reach
     * @param authenticatesNodes whether the inter-node port requires mutual TLS; null without a cluster, or if unknown
     */
    public record Listener(
            String advertisedHost,
            int port,
            boolean isRemotelyReachable,
            @Nullable Boolean authenticatesNodes) {
        public Listener(String advertisedHost, int port, boolean isRemotelyReachable) {
            this(advertisedHost, port, isRemotelyReachable, null);
        }
    }

    /**
     * The first certificate to expire, among those that the server uses for a setting.
     *
     * @param notAfter null if the certificate is unusable for another reason than its expiry
     * @param description the certificate's subject, or why it is unusable
     * @param rejectedRenewal why the server does not use what the setting's file holds now; null if it does
     */
    public record CertificateExpiry(
            String setting,
            @Nullable Instant notAfter,
            String description,
            @Nullable String rejectedRenewal) {
        public CertificateExpiry(String setting, @Nullable Instant notAfter, String description) {
            this(setting, notAfter, description, null);
        }
    }
}
