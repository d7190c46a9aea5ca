// Prints a consumer's view for SameHistoriesTest.
const { Kafka, logLevel } = require('kafkajs');
const [address, groupId, isolation, ...topics] = process.argv.slice(2);

async function main() {
  const kafka = new Kafka({ brokers: [address], connectionTimeout: 30000, logLevel: logLevel.ERROR });
  const consumer = kafka.consumer({ groupId, readUncommitted: isolation === 'read_uncommitted', maxWaitTimeInMs: 300 });
  await consumer.subscribe({ topics, fromBeginning: true });
  await consumer.run({
    autoCommitThreshold: 1, // by default, it does not commit after a marker
    eachBatch: async ({ batch }) =>
      batch.messages.forEach(({ offset, key, value }) =>
        console.log(`read ${batch.topic} ${offset} ${key.toString('hex')} ${value?.toString('hex') ?? ''}`),
      ),
  });
}

main();
