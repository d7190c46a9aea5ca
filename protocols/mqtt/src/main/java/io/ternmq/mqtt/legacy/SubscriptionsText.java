package io.ternmq.mqtt.legacy;

import io.ternmq.mqtt.session.MoreSubscriptions;
import io.ternmq.mqtt.session.SubscriptionOptions;
import io.ternmq.mqtt.topic.SharedFilter;
import io.ternmq.protocol.legacy.TextForm;
import io.ternmq.protocol.mqtt.TopicFilter;
import io.ternmq.protocol.mqtt.TopicName;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A line break and the space-separated fields for each subscription. Filters cannot contain line breaks. */
public final class SubscriptionsText implements TextForm<MoreSubscriptions> {
    private static final Logger LOG = LoggerFactory.getLogger(SubscriptionsText.class);
    private static final int FIELDS = 6;
    private static final Pattern LINE = Pattern.compile("sub [0-2] (true|false) (true|false) \\d{1,9} ");

    @Override
    public String format(MoreSubscriptions value) {
        return value.subscriptions().stream()
                .map(each -> "\nsub " + each.qos() + " " + each.isNoLocal() + " " + each.isRetainAsPublished() + " "
                        + each.identifier() + " " + each.filter())
                .collect(Collectors.joining());
    }

    @Override
    public MoreSubscriptions parse(List<String> names, String text) {
        String[] lines = text.split("\n", -1);
        List<SubscriptionOptions> subscriptions = new ArrayList<>();
        for (int i = 1; i < lines.length; i++) {
            String[] fields = lines[i].split(" ", FIELDS);
            if (LINE.matcher(lines[i]).lookingAt() && isValid(fields[5])) {
                subscriptions.add(new SubscriptionOptions(
                        fields[5],
                        Integer.parseInt(fields[1]),
                        Boolean.parseBoolean(fields[2]),
                        Boolean.parseBoolean(fields[3]),
                        Integer.parseInt(fields[4])));
            } else { // earlier versions accepted line breaks in share names
                LOG.warn("Ignoring the invalid stored MQTT subscription '{}'", TopicName.printable(lines[i]));
            }
        }
        return new MoreSubscriptions(subscriptions);
    }

    private static boolean isValid(String filter) {
        return (filter.startsWith(SharedFilter.PREFIX) ? SharedFilter.validate(filter) : TopicFilter.validate(filter))
                == null;
    }
}
