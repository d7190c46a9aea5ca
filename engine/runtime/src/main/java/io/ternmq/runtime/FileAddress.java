package io.ternmq.runtime;

import io.ternmq.spi.Address;
import java.io.File;
import java.nio.file.Path;

/** The directory that a {@code file:} address names. */
public final class FileAddress {
    private FileAddress() {}

    /**
     * On Windows, slashes before a drive letter are ignored, so {@code file:C:\data} and {@code file:///C:/data} are
     * the same.
     *
     * @throws java.nio.file.InvalidPathException if the location is not a valid path on this system
     */
    public static Path directory(Address address) {
        String location = address.rest();
        return Path.of(File.separatorChar == '\\' ? location.replaceFirst("^/+(?=[A-Za-z]:)", "") : location);
    }
}
