package io.ternmq.remoting.body;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;

/** A body that is sent as UTF-8 JSON. */
@FunctionalInterface
public interface JsonBody {
    void writeTo(JsonGenerator json) throws IOException;

    default byte[] toBytes() {
        return JsonStreams.toBytes(this);
    }
}
