package io.ternmq.cli.topic;

import io.ternmq.admin.TopicAdmin;
import io.ternmq.admin.TopicView;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.Lookups;
import io.ternmq.cli.command.QueueCommand;
import io.ternmq.cli.terminal.Listing;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "list",
        description = {"Lists the topics.", "With --json it prints an array of objects: topic, queues, permission."},
        footer = "  tern topic list --json")
final class TopicListCommand extends QueueCommand {

    @Option(names = "--all", description = "include retry, dead-letter and internal topics")
    private boolean all;

    TopicListCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() {
        return server.administer(context, admin -> {
            Map<String, TopicView> topics = new TreeMap<>();
            Map<String, Integer> queueCounts = new HashMap<>();
            for (String broker : admin.shards()) { // retry and dead-letter topics need not exist in every shard
                for (TopicView topic : Lookups.topics(admin.shard(broker), all)) {
                    topics.putIfAbsent(topic.name(), topic);
                    queueCounts.merge(topic.name(), topic.readable() ? topic.partitions() : 0, Integer::sum);
                }
            }
            var listing = new Listing("topic", "queues", "permission").titled("queues", "PARTITIONS");
            topics.forEach((name, topic) -> listing.row(
                    name,
                    hasTotal(topic) ? topic.totalPartitions() : queueCounts.getOrDefault(name, 0),
                    TopicOptions.permission(topic)));
            return context.print(common, listing);
        });
    }

    /** Otherwise the counts of the shards add up to the total. */
    private static boolean hasTotal(TopicView topic) {
        return topic.readable() && topic.purpose() == TopicAdmin.Purpose.NORMAL && topic.totalPartitions() > 0;
    }
}
