package io.ternmq.pubsub;

import io.ternmq.broker.request.Client;
import io.ternmq.node.LocalShard;
import io.ternmq.node.ShardRequest;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.pubsub.legacy.HomeRowsText;
import io.ternmq.shard.catalog.Catalog;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Reads a page of a shard's {@link HomeRows}, in key order. An empty page means that there are no more rows. */
record ReadHomeRows(String afterKey) implements ShardRequest<ReadHomeRows.RowPage> {
    private static final int PAGE_CHARS = 512 * 1024;

    record RowPage(Map<String, String> rows, String lastKey) {}

    @Override
    public void execute(LocalShard shard, Client client, Callback<RowPage> callback) {
        client.principal().requireOperator();
        boolean isSubmitted = shard.broker()
                .readers()
                .submit(
                        client.replies(),
                        scratch -> {
                            RowPage page = page(shard.broker().catalog());
                            return () -> callback.onSuccess(page);
                        },
                        () -> callback.onUnknown("the rows could not be read"));
        if (!isSubmitted) {
            throw RejectedException.busy();
        }
    }

    private RowPage page(Catalog catalog) {
        Map<String, String> rows = new HashMap<>();
        String lastKey = afterKey;
        long chars = 0;
        for (var row :
                HomeRowsText.format(catalog.table()).tailMap(afterKey, false).entrySet()) {
            lastKey = row.getKey();
            Optional<String> text = row.getValue().get();
            if (text.isPresent()) {
                rows.put(lastKey, text.get());
                chars += lastKey.length() + text.get().length();
            }
            if (chars >= PAGE_CHARS) {
                break;
            }
        }
        return new RowPage(rows, lastKey);
    }

    @Override
    public boolean isIdempotent() {
        return true;
    }
}
