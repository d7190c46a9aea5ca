"""Prints a consumer's view for SameHistoriesTest."""
import sys

from kafka import KafkaConsumer, TopicPartition

address, group, _, *topics = sys.argv[1:]
consumer = KafkaConsumer(bootstrap_servers=address, group_id=group, auto_offset_reset="earliest",
                         auto_commit_interval_ms=200, api_version_auto_timeout_ms=30_000)
consumer.assign([TopicPartition(topic, 0) for topic in topics])
while True:
    for records in consumer.poll(300).values():
        for record in records:
            print("read", record.topic, record.offset, record.key.hex(), (record.value or b"").hex())
    for partition in consumer.assignment():
        print("view", partition.topic, "position", consumer.position(partition), flush=True)
