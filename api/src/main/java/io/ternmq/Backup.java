package io.ternmq;

import java.time.Instant;

/**
 * A complete backup, which {@code tern restore} turns into a data directory.
 *
 * @param id its name at the destination
 * @param destination the directory or bucket, as the process that wrote the backup sees it
 * @param time the backup holds everything that was acknowledged until this time
 * @param earliest the earliest point in time that it can restore
 * @param bytes its size, including what it shares with other backups
 * @param copiedBytes the bytes that it does not share with earlier backups
 */
public record Backup(String id, String destination, Instant time, Instant earliest, long bytes, long copiedBytes) {}
