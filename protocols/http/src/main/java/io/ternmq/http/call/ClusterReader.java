package io.ternmq.http.call;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Reads from all shards of a cluster, for responses that need many reads, such as exports and event streams. */
public interface ClusterReader {
    /**
     * Sends a GET request to the API on behalf of the original caller.
     *
     * @param path an operation's path relative to {@link HttpCall#BASE}, such as {@code /topics/{topic}}
     * @param name the value of the path's placeholder; empty if there is none
     * @param query the query parameters
     * @return a future that completes with the response or fails with a {@link ProblemException}
     */
    CompletableFuture<ObjectNode> get(String path, String name, Map<String, String> query);
}
