"""python3 copy_exactly_once.py HOST:PORT KEY

Copies the topic "transfers" in transactions. Hangs in the transaction that has the record with the key.
"""
import signal
import sys

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition

address, hang_at = sys.argv[1:]
name = "librdkafka"


def retry(call, *arguments):
    while True:
        try:
            return call(*arguments)
        except KafkaException as failure:
            if not failure.args[0].retriable():
                raise


def copy(records):
    producer.begin_transaction()
    for record in records:
        producer.produce(name, key=record.key(), value=record.value(), partition=record.partition())
        if record.key().decode() == hang_at:
            producer.flush()
            signal.pause()
    ends = {record.partition(): record.offset() + 1 for record in records}
    offsets = [TopicPartition("transfers", partition, end) for partition, end in ends.items()]
    retry(producer.send_offsets_to_transaction, offsets, consumer.consumer_group_metadata())
    retry(producer.commit_transaction)


def subscribe():
    subscriber = Consumer({
        "bootstrap.servers": address,
        "group.id": name,
        "group.instance.id": name,
        "auto.offset.reset": "earliest",
        "enable.auto.commit": False,
    })
    subscriber.subscribe(["transfers"])
    return subscriber


producer = Producer({"bootstrap.servers": address, "transactional.id": name})
retry(producer.init_transactions)
consumer = subscribe()
while True:
    batch = [record for record in consumer.consume(500, 0.1) if not record.error()]
    try:
        if batch:
            copy(batch)
    except KafkaException as failure:
        print(failure, flush=True)
        if not failure.args[0].txn_requires_abort():
            raise
        retry(producer.abort_transaction)
        consumer.close()
        consumer = subscribe()
