package io.ternmq;

import java.time.Instant;

/**
 * A complete backup, which {@code tern restore} turns into a data directory.
 *
 * @param id its name at the destination
 * @param destination the directory or bucket, as the process that wrote the backup sees it
 * @param time it holds everything that was acknowledged until then
 * @param earliest it can restore any time from this one to {@code time}
 * @param bytes its size, including what it shares with other backups
 * @param copiedBytes what it had to copy
 */
public record Backup(String id, String destination, Instant time, Instant earliest, long bytes, long copiedBytes) {}
