"""python3 tail_kafka_python.py HOST:PORT TOPIC"""
import sys

from kafka import KafkaConsumer

address, topic = sys.argv[1:3]
settings = {"bootstrap_servers": address, "auto_offset_reset": "earliest", "api_version_auto_timeout_ms": 30_000}
for record in KafkaConsumer(topic, **settings):
    if record.key[0] != 0:  # a marker's key begins with its version
        print("read", record.offset, record.key.decode(), flush=True)
