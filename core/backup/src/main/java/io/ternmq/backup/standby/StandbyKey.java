package io.ternmq.backup.standby;

/** The standby's file {@code access.key}. */
public interface StandbyKey {
    /**
     * Returns the file's key; empty if the file is missing.
     *
     * @param offered stored first, unless it is empty or the file exists
     */
    byte[] load(byte[] offered);
}
