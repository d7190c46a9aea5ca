// Sends one record with a token: node kafkajs-oauth.js HOST:PORT TOPIC TOKEN
const { Kafka } = require('kafkajs');

const [broker, topic, token] = process.argv.slice(2);
const sasl = { mechanism: 'oauthbearer', oauthBearerProvider: async () => ({ value: token }) };
const producer = new Kafka({ brokers: [broker], sasl, connectionTimeout: 30000 }).producer();

producer.connect()
  .then(() => producer.send({ topic, messages: [{ value: 'from kafkajs' }] }))
  .then(() => producer.disconnect());
