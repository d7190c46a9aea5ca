package io.ternmq.runtime.read;

import io.ternmq.Filter;
import io.ternmq.Reader;
import io.ternmq.ReaderBuilder;
import io.ternmq.StartAt;
import io.ternmq.engine.Engine;
import io.ternmq.engine.ReadRequest;
import io.ternmq.runtime.message.Converters;
import java.nio.file.Path;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Builds an {@link EngineReader}. */
public final class EngineReaderBuilder implements ReaderBuilder {

    private final Engine engine;
    private final Converters converters;
    private final OpenReceivers openReceivers;
    private final String topic;
    private Filter filter = Filter.all();
    private Start start = Start.at(StartAt.EARLIEST);
    private @Nullable String group;
    private @Nullable Path file;

    public EngineReaderBuilder(Engine engine, Converters converters, OpenReceivers openReceivers, String topic) {
        this.engine = engine;
        this.converters = converters;
        this.openReceivers = openReceivers;
        this.topic = topic;
    }

    @Override
    public ReaderBuilder filter(Filter newFilter) {
        filter = newFilter;
        return this;
    }

    @Override
    public ReaderBuilder group(String name) {
        group = name;
        return this;
    }

    @Override
    public ReaderBuilder offsetsIn(Path newFile) {
        file = newFile;
        return this;
    }

    @Override
    public ReaderBuilder startAt(StartAt newStart) {
        start = Start.at(newStart);
        return this;
    }

    @Override
    public ReaderBuilder startAt(Instant time) {
        start = Start.at(time);
        return this;
    }

    @Override
    public Reader open() {
        if (group != null && file != null) {
            throw new IllegalStateException("group() and offsetsIn() are mutually exclusive");
        }
        String readGroup = group == null ? ReadRequest.TOOLS_GROUP : group;
        boolean commits = group != null || file != null;
        return openReceivers.opened(new EngineReader(
                engine,
                converters,
                openReceivers,
                new EngineReader.Plan(topic, readGroup, filter, positions(), commits)));
    }

    private Positions positions() {
        if (group != null) {
            return Positions.ofGroup(engine, group, start);
        }
        return file != null ? Positions.inFile(engine, file, start) : Positions.inMemory(engine, start);
    }
}
