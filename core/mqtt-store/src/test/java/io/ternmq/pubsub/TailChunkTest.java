package io.ternmq.pubsub;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.protocol.limit.MemoryBudget;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.MessageRecordLayout;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TailChunkTest {
    private static final int MIB = 1 << 20;

    private record Sized(long location, long queueOffset, int heldBytes) implements TailedMessage {}

    /** A compressed record of a few bytes can take megabytes, so the size of the read says nothing. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void chunksAreChargedAndBoundedAndSkipNothing(boolean isBudgetExhausted) {
        for (long seed = 0; seed < 50; seed++) {
            Random random = new Random(seed);
            int[] sizes = random.ints(60, 1, 1 << random.nextInt(10, 23)).toArray();
            MemoryBudget budget = new MemoryBudget(64L * MIB);
            MemoryAccount account = budget.open(() -> 0);
            long otherBytes = isBudgetExhausted ? account.availableBytes(MemoryUse.DELIVERIES) : 0;
            account.charge(MemoryUse.DELIVERIES, otherBytes);
            List<Long> delivered = new ArrayList<>();
            for (int from = 0; from < sizes.length; ) {
                TailChunk<Sized> chunk = new TailChunk<>(
                        1, (record, location) -> new Sized(location, 0, sizes[(int) record.position()]), account);
                List<Integer> arrivals = new ArrayList<>(
                        IntStream.range(from, sizes.length).boxed().toList());
                Collections.shuffle(arrivals, random);
                arrivals.forEach(position -> chunk.add(recordAt(position)));

                List<Sized> held = chunk.messages();
                long heldBytes = held.stream().mapToLong(Sized::heldBytes).sum();
                assertThat(held).as("seed " + seed).isNotEmpty();
                assertThat(budget.usedBytes(MemoryUse.DELIVERIES) - otherBytes).isEqualTo(heldBytes);
                if (held.size() > 1) {
                    assertThat(heldBytes).as("seed " + seed).isLessThanOrEqualTo(isBudgetExhausted ? 0 : 2 * MIB);
                }
                held.forEach(message -> delivered.add(MessageLocation.position(message.location())));
                from = (int) chunk.end(sizes.length);
                chunk.release();
            }
            assertThat(delivered)
                    .as("seed " + seed)
                    .hasSize(sizes.length)
                    .isSorted()
                    .doesNotHaveDuplicates();
            assertThat(budget.usedBytes(MemoryUse.DELIVERIES)).isEqualTo(otherBytes);
        }
    }

    private static MessageRecord recordAt(long position) {
        UnsafeBuffer bytes = new UnsafeBuffer(new byte[MessageRecordLayout.RECORD_BYTES_MIN]);
        bytes.putLong(MessageRecordLayout.PHYSICAL_OFFSET, position, ByteOrder.BIG_ENDIAN);
        return new MessageRecord().wrap(bytes, 0, bytes.capacity());
    }
}
