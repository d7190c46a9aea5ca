package io.ternmq.bench.load;

import io.ternmq.bench.measure.Options;
import java.time.Duration;
import java.util.Base64;
import java.util.function.Consumer;
import org.jobrunr.configuration.JobRunr;
import org.jobrunr.configuration.JobRunrConfiguration.JobRunrConfigurationResult;
import org.jobrunr.jobs.lambdas.JobRequest;
import org.jobrunr.jobs.lambdas.JobRequestHandler;
import org.jobrunr.server.BackgroundJobServerConfiguration;
import org.jobrunr.server.JobActivator;
import org.jobrunr.storage.sql.common.SqlStorageProviderFactory;

/** JobRunr's open-source edition, with job requests, which need no analysis of bytecode. */
final class JobRunrClient implements LoadClient, JobActivator {
    /** The shortest that JobRunr accepts. */
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

    private final JobRunrConfigurationResult jobRunr;
    private volatile Consumer<byte[]> handler = _ -> {};

    /** @param body in Base64, because JobRunr stores JSON */
    public record Job(String body) implements JobRequest {
        @Override
        public Class<Handler> getJobRequestHandler() {
            return Handler.class;
        }
    }

    public record Handler(Consumer<byte[]> bodies) implements JobRequestHandler<Job> {
        @Override
        public void run(Job job) {
            bodies.accept(Base64.getDecoder().decode(job.body));
        }
    }

    JobRunrClient(Options options) {
        var server = BackgroundJobServerConfiguration.usingStandardBackgroundJobServerConfiguration()
                .andWorkerCount(options.count("consume-threads", LoadConsumer.THREADS))
                .andPollInterval(POLL_INTERVAL);
        jobRunr = JobRunr.configure()
                .useJobActivator(this)
                .useStorageProvider(SqlStorageProviderFactory.using(DatabasePool.open(options.text("connect", ""))))
                .useBackgroundJobServer(server, false)
                .initialize();
    }

    @Override
    public <T> T activateJob(Class<T> type) {
        return type.cast(new Handler(handler));
    }

    @Override
    public void send(byte[] body) {
        var _ = jobRunr.getJobRequestScheduler()
                .enqueue(new Job(Base64.getEncoder().encodeToString(body)));
    }

    @Override
    public void sendAsync(byte[] body, SendCompletion done) {
        throw LoadClient.notMeasured("async", "sync");
    }

    @Override
    public LoadConsumer consume(Options options, String topic, String group, Tally tally) {
        handler = tally::onReceived;
        jobRunr.getBackgroundJobServer().start();
        return new LoadConsumer(tally);
    }
}
