# Turns orders into invoices with confluent-kafka. The argument selects a variant; see ../known-workers.ts.
import json
import os
import sys
import uuid

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition

variant = sys.argv[1]
cluster = {'bootstrap.servers': os.environ['KAFKA_BOOTSTRAP_SERVERS']}
producer = Producer(cluster | {
    'acks-1': {'acks': 1},
    'transactional': {'transactional.id': 'billing-' + os.environ['KAVKA_CHAOS_INSTANCE']},
}.get(variant, {'enable.idempotence': True}))
consumer = Consumer(cluster | {'group.id': 'billing', 'enable.auto.offset.store': False} | {
    'auto-commit': {'enable.auto.offset.store': True},
    'random-group': {'group.id': str(uuid.uuid4())},
    'transactional': {'enable.auto.commit': False, 'group.protocol': 'consumer'},
}.get(variant, {}))


def check(error, _record):
    if error:
        raise KafkaException(error)


def bill(record):
    try:
        order = json.loads(record.value())
    except ValueError:
        return
    producer.produce('invoices', key=order['id'], value=json.dumps({'order': order['id']}), on_delivery=check)
    producer.flush()


if variant == 'transactional':
    producer.init_transactions()
consumer.subscribe(['orders'])
while True:
    record = consumer.poll(1)
    if record is None:
        continue
    check(record.error(), record)
    if variant == 'transactional':
        producer.begin_transaction()
        bill(record)
        position = TopicPartition(record.topic(), record.partition(), record.offset() + 1)
        producer.send_offsets_to_transaction([position], consumer.consumer_group_metadata())
        producer.commit_transaction()
    else:
        bill(record)
        if variant != 'auto-commit':
            consumer.store_offsets(record)
