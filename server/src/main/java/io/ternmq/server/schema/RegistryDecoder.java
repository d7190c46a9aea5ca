package io.ternmq.server.schema;

import io.ternmq.admin.DecodedRecord;
import io.ternmq.admin.DecodedRecord.Outcome;
import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.admin.problem.Limits;
import io.ternmq.admin.problem.ProblemKind;
import io.ternmq.node.admin.RecordDecoder;
import io.ternmq.protocol.access.Principal;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.agrona.concurrent.EpochClock;

/** Decodes records with the schemas of a registry. It starts, and keeps working, while the registry is down. */
public final class RegistryDecoder implements RecordDecoder, AutoCloseable {
    private final SchemaRegistrySettings settings;
    private final SchemaCache schemas;
    private final Limits limits;

    public RegistryDecoder(SchemaRegistrySettings settings, EpochClock clock, Limits limits) {
        this.settings = settings;
        this.schemas = new SchemaCache(new RegistryClient(settings), clock, limits);
        this.limits = limits;
    }

    public List<HealthProblem> problems() {
        String outage = schemas.outage();
        return outage == null
                ? List.of()
                : List.of(ProblemKind.SCHEMA_REGISTRY_UNREACHABLE.at(
                        "", "cannot use the schema registry at " + settings.url() + ": " + outage));
    }

    @Override
    public DecodedRecord decode(Principal user, byte[] record) {
        int id = DecodedRecord.schemaIdOf(record);
        if (id == 0) {
            return DecodedRecord.PLAIN;
        }
        DecodedRecord decoded = decode(user, id, record);
        // A number of eight bytes, such as a key of Kafka's LongSerializer, often begins like a record with a schema.
        return record.length == Long.BYTES && decoded.outcome() == Outcome.UNDECODABLE
                ? new DecodedRecord(Outcome.PLAIN, 0, null, "", decoded.cost())
                : decoded;
    }

    private DecodedRecord decode(Principal user, int id, byte[] record) {
        SchemaCache.Result found = schemas.get(id, user);
        RegisteredSchema schema = found.schema();
        if (schema == null) {
            return found.failure() == null
                    ? DecodedRecord.failed(Outcome.PENDING, id, "the schema registry has not responded yet")
                    : DecodedRecord.failed(
                            Outcome.UNAVAILABLE, id, "the schema registry is unavailable: " + found.failure());
        } else if (!schema.isVisibleTo(user)) { // an unknown id gets the same reason, which therefore reveals nothing
            return DecodedRecord.failed(
                    Outcome.UNDECODABLE, id, "the registry has no schema " + id + " for a topic that you may read");
        }
        RecordFormat format = schema.format();
        return format == null
                ? DecodedRecord.failed(Outcome.UNDECODABLE, id, schema.problem())
                : convert(user, id, format, record);
    }

    private DecodedRecord convert(Principal user, int id, RecordFormat format, byte[] record) {
        var out = new BoundedJson();
        String reason;
        try {
            if (record.length > DecodedRecord.BYTES_MAX) {
                throw new BoundedJson.TooLargeException("over " + DecodedRecord.BYTES_MAX + " bytes");
            }
            format.write(record, out);
            String json = out.finish();
            return new DecodedRecord(Outcome.DECODED, id, format.format(), json, out.cost());
        } catch (BoundedJson.TooLargeException tooLarge) {
            limits.hit(LimitKind.DECODED_RECORD, user.name());
            reason = String.valueOf(tooLarge.getMessage());
        } catch (IOException | RuntimeException malformed) {
            reason = "the record does not match schema " + id + ": "
                    + SchemaLoader.brief(Objects.requireNonNullElse(malformed.getMessage(), "it ends too early"));
        }
        return new DecodedRecord(Outcome.UNDECODABLE, id, format.format(), reason, out.cost());
    }

    @Override
    public void close() {
        schemas.close();
    }
}
