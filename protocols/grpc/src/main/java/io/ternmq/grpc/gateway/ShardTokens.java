package io.ternmq.grpc.gateway;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Prefixes the tokens that clients return unchanged (receipt handles, transaction ids, nonces) with their shard, as
 * {@code shard~text}.
 */
final class ShardTokens {

    private static final Pattern MARK = Pattern.compile("(\\d{1,2})~");

    private ShardTokens() {}

    /** An empty text stays empty. */
    static String mark(int shard, String text) {
        return text.isEmpty() ? text : shard + "~" + text;
    }

    /**
     * Returns the token's shard. A token without a valid prefix goes to shard 0, which rejects it if it is malformed.
     */
    static int shard(String token, int shardCount) {
        Matcher mark = MARK.matcher(token);
        int shard = mark.lookingAt() ? Integer.parseInt(mark.group(1)) : 0;
        return shard < shardCount ? shard : 0;
    }

    static String text(String token, int shardCount) {
        String mark = shard(token, shardCount) + "~";
        return token.startsWith(mark) ? token.substring(mark.length()) : token;
    }
}
