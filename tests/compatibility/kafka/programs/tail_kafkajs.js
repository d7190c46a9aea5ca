// node tail_kafkajs.js HOST:PORT TOPIC ISOLATION_LEVEL
const { Kafka, logLevel } = require('kafkajs');
const [address, topic, isolation] = process.argv.slice(2);

async function main() {
  const kafka = new Kafka({ brokers: [address], connectionTimeout: 30000, logLevel: logLevel.ERROR });
  const consumer = kafka.consumer({ groupId: topic, readUncommitted: isolation === 'read_uncommitted' });
  await consumer.subscribe({ topic, fromBeginning: true });
  await consumer.run({
    autoCommitThreshold: 1, // by default, it does not commit after a marker
    eachMessage: async ({ message }) => console.log(`read ${message.offset} ${message.key}`),
  });
}

main();
