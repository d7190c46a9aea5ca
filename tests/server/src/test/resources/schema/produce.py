"""Sends one record of each format with Confluent's serializers. Arguments: the brokers, and the registry's address."""
import sys
from datetime import datetime, timezone
from decimal import Decimal

from confluent_kafka import Producer
from confluent_kafka.schema_registry import Schema, SchemaReference, SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, descriptor_pool, message_factory, text_format, timestamp_pb2

producer = Producer({'bootstrap.servers': sys.argv[1]})
registry = SchemaRegistryClient({'url': sys.argv[2]})
NOON = datetime(2026, 1, 31, 12, tzinfo=timezone.utc)
# The default strategy first asks for a route that only Confluent's newest registries have.
CONF = {'subject.name.strategy.type': 'TOPIC'}


def send(topic, serializer, value):
    key = AvroSerializer(registry, '"string"', conf=CONF)('k-' + topic, SerializationContext(topic, MessageField.KEY))
    producer.produce(topic, serializer(value, SerializationContext(topic, MessageField.VALUE)), key)


registry.register_schema('customer', Schema(
    '{"type": "record", "name": "Customer", "namespace": "shop", "fields": [{"name": "id", "type": "long"}]}', 'AVRO'))
order = Schema('''{"type": "record", "name": "Order", "namespace": "shop", "fields": [
    {"name": "customer", "type": "shop.Customer"}, {"name": "note", "type": ["null", "string"]},
    {"name": "total", "type": {"type": "bytes", "logicalType": "decimal", "precision": 9, "scale": 2}},
    {"name": "at", "type": {"type": "long", "logicalType": "timestamp-millis"}}]}''',
               'AVRO', [SchemaReference('shop.Customer', 'customer', 1)])
send('avro', AvroSerializer(registry, order, conf=CONF),
     {'customer': {'id': 42}, 'note': 'paid', 'total': Decimal('10.50'), 'at': NOON})

order = '{"$schema": "http://json-schema.org/draft-07/schema#", "title": "Order", "type": "object"}'
send('json', JSONSerializer(order, registry, conf=CONF), {'customer': {'id': 42}})

pool = descriptor_pool.Default()
for file in ['''name: "customer.proto" package: "shop" syntax: "proto3"
                message_type { name: "Customer" field { name: "id" number: 1 type: TYPE_INT64 label: LABEL_OPTIONAL } }''',
             '''name: "order.proto" package: "shop" syntax: "proto3"
                dependency: ["customer.proto", "%s"] message_type { name: "Unused" }
                message_type { name: "Order"
                  field { name: "customer" number: 1 type: TYPE_MESSAGE type_name: ".shop.Customer" label: LABEL_OPTIONAL }
                  field { name: "at" number: 2 type: TYPE_MESSAGE type_name: ".google.protobuf.Timestamp"
                          label: LABEL_OPTIONAL } }''' % timestamp_pb2.DESCRIPTOR.name]:
    pool.AddSerializedFile(text_format.Parse(file, descriptor_pb2.FileDescriptorProto()).SerializeToString())
Order = message_factory.GetMessageClass(pool.FindMessageTypeByName('shop.Order'))
send('protobuf', ProtobufSerializer(Order, registry, CONF), Order(customer={'id': 42}, at=NOON))

sys.exit(producer.flush(60))
