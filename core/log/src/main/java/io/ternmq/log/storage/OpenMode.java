package io.ternmq.log.storage;

/** The mode in which a file is opened. */
public enum OpenMode {
    /** Opens an existing file read-only. */
    READ,
    /** Opens an existing file for reading and writing. */
    WRITE,
    /** Creates or truncates the file, for reading and writing. */
    CREATE
}
