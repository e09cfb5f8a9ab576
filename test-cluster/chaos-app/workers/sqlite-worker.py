# Stores orders in SQLite with confluent-kafka. The argument selects a variant; see ../known-workers.ts.
import json
import os
import sqlite3
import sys
import time

from confluent_kafka import OFFSET_BEGINNING, Consumer

variant = sys.argv[1]
database = sqlite3.connect('shop.db', timeout=30)
database.execute('pragma journal_mode=wal')
database.execute('create table if not exists invoices (id, source_partition, source_offset)')
consumer = Consumer({
    'bootstrap.servers': os.environ['KAFKA_BOOTSTRAP_SERVERS'],
    'group.id': 'billing',
    'auto.offset.reset': 'earliest',
    'enable.auto.commit': variant != 'seeks',
    'enable.auto.offset.store': variant != 'correct',
})


def seek(_consumer, partitions):
    if not variant.startswith('seeks'):
        return
    stored = dict(database.execute('select source_partition, max(source_offset) + 1 from invoices group by 1'))
    for one in partitions:
        one.offset = stored.get(one.partition, OFFSET_BEGINNING)
    consumer.assign(partitions)


def bill(record):
    try:
        order = json.loads(record.value())
    except ValueError:
        return
    time.sleep(0.005)
    with database:
        database.execute('insert into invoices values (?, ?, ?)', (order['id'], record.partition(), record.offset()))


consumer.subscribe(['orders'], on_assign=seek)
while True:
    record = consumer.poll(1)
    if record is None or record.error():
        continue
    bill(record)
    if variant == 'correct':
        consumer.store_offsets(record)
