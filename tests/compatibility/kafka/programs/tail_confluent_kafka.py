"""python3 tail_confluent_kafka.py HOST:PORT TOPIC ISOLATION_LEVEL"""
import sys

from confluent_kafka import Consumer, KafkaException, TopicPartition

address, topic, isolation = sys.argv[1:]
consumer = Consumer({"bootstrap.servers": address, "group.id": topic, "isolation.level": isolation, "check.crcs": True,
                     "auto.commit.interval.ms": 100})
consumer.assign([TopicPartition(topic, 0, 0)])
while True:
    record = consumer.poll()
    if record.error():
        raise KafkaException(record.error())
    print("read", record.offset(), record.key().decode(), flush=True)
