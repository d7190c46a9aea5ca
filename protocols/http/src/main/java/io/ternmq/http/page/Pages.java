package io.ternmq.http.page;

import org.jspecify.annotations.Nullable;

/**
 * Static files for browsers, found by {@link java.util.ServiceLoader}. They are served without authentication, since
 * all data comes from the API. Thread-safe.
 */
public interface Pages {
    /**
     * @param bytes the content; must not be modified
     * @param tag the ETag, which changes with the content
     * @param permanent whether the content at this path never changes
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record File(String type, byte[] bytes, String tag, boolean permanent) {}

    /**
     * Returns the file, or null if it does not exist.
     *
     * @param path a URL path with a leading slash
     */
    @Nullable
    File find(String path);
}
