package io.ternmq.protocol.filter;

import io.ternmq.protocol.message.PropertyScanner;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Property values located in place in a record, by a single pass over its properties. */
final class RecordValues extends PropertyValues {
    private final PropertyScanner scanner = new PropertyScanner();
    private DirectBuffer buffer = new UnsafeBuffer(0, 0);

    RecordValues(List<String> names) {
        super(names);
    }

    void load(DirectBuffer newBuffer, int index, int length) {
        buffer = newBuffer;
        clear();
        scanner.wrap(newBuffer, index, length);
        String[] names = names();
        while (scanner.next()) {
            for (int slot = 0; slot < names.length; slot++) {
                if (scanner.nameIs(names[slot])) {
                    found(slot, scanner.valueIndex(), scanner.valueLength());
                    break;
                }
            }
        }
    }

    @Override
    byte byteAt(int index) {
        return buffer.getByte(index);
    }
}
