"""Prints a consumer's view for SameHistoriesTest."""
import sys

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaException, TopicPartition

address, group, isolation, *topics = sys.argv[1:]
consumer = Consumer({"bootstrap.servers": address, "group.id": group, "isolation.level": isolation, "check.crcs": True,
                     "auto.commit.interval.ms": 200})
consumer.assign([TopicPartition(topic, 0, OFFSET_BEGINNING) for topic in topics])
while True:
    record = consumer.poll(0.3)
    if record is None:
        for partition in consumer.position(consumer.assignment()):
            print("view", partition.topic, "position", partition.offset, flush=True)
    elif record.error():
        raise KafkaException(record.error())
    else:
        print("read", record.topic(), record.offset(), record.key().hex(), (record.value() or b"").hex())
