package io.ternmq.runtime.send;

import io.ternmq.Message;
import io.ternmq.QueueSelector;
import io.ternmq.engine.OutgoingMessage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The messages of a list that must go to one partition together.
 *
 * @param selecting the message that selects the partition
 * @param indexes their positions in the list, ascending
 */
record ListPart(Message selecting, List<Integer> indexes) {

    /** Returns one part for each routing key. The messages that may go to any partition join the first part. */
    static List<ListPart> split(List<OutgoingMessage> messages, QueueSelector selector) {
        List<Integer> first = new ArrayList<>();
        Map<String, ListPart> byKey = new LinkedHashMap<>();
        for (int i = 0; i < messages.size(); i++) {
            Message message = messages.get(i).message();
            if (selector.isBound(message)) {
                byKey.computeIfAbsent(
                                OutgoingMessage.routingKey(message),
                                key -> new ListPart(message, byKey.isEmpty() ? first : new ArrayList<>(1)))
                        .indexes
                        .add(i);
            } else {
                first.add(i);
            }
        }
        return byKey.isEmpty() ? List.of(new ListPart(messages.get(0).message(), first)) : List.copyOf(byKey.values());
    }
}
