package io.ternmq.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.junit.jupiter.api.Test;

class BackingArrayTest {
    @Test
    void onlyBytesThatFillOneArrayAreShared() {
        byte[] bytes = new byte[1_000];
        bytes[1] = 1;
        ByteString whole = UnsafeByteOperations.unsafeWrap(bytes);
        assertThat(BackingArray.of(whole)).isSameAs(bytes);

        ByteString direct = UnsafeByteOperations.unsafeWrap(
                ByteBuffer.allocateDirect(bytes.length).put(bytes).flip());
        for (ByteString other : List.of(whole.substring(1), whole.substring(0, 2), whole.concat(whole), direct)) {
            assertThat(BackingArray.of(other)).isEqualTo(other.toByteArray()).isNotSameAs(bytes);
        }
    }
}
