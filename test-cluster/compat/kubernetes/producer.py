"""Writes to every partition with librdkafka's default settings until standard input ends, then reads the topic back.

Prints "writing" after the first acknowledgment, and one line of JSON at the end.
"""
import json
import select
import sys
import time

from confluent_kafka import OFFSET_BEGINNING, Consumer, Producer, TopicPartition, libversion

bootstrap, topic, partitions = sys.argv[1], sys.argv[2], int(sys.argv[3])
connection = {"bootstrap.servers": bootstrap, **json.loads(sys.argv[4])}
RECORDS_PER_SECOND = 100
acknowledged = {}
failures = []
stall, stall_end = 0.0, 0.0


def on_delivery(sent_at):
    def delivered(error, record):
        global stall, stall_end
        if error is not None:
            return failures.append(str(error))
        if not acknowledged:
            print("writing", flush=True)
        acknowledged[record.value()] = (record.partition(), record.offset())
        stall, stall_end = max((stall, stall_end), (time.monotonic() - sent_at, time.time()))

    return delivered


producer = Producer(connection)
sent = 0
while not select.select([sys.stdin], [], [], 1 / RECORDS_PER_SECOND)[0]:
    producer.produce(topic, str(sent).encode(), partition=sent % partitions, on_delivery=on_delivery(time.monotonic()))
    producer.poll(0)
    sent += 1
unanswered = producer.flush(60)

consumer = Consumer({**connection, "group.id": "unused", "enable.auto.commit": False})
consumer.assign([TopicPartition(topic, partition, OFFSET_BEGINNING) for partition in range(partitions)])
missing = dict(acknowledged)
deadline = time.monotonic() + 60
while missing and time.monotonic() < deadline:
    for record in consumer.consume(1000, 0.5):
        if record.error() is None and missing.get(record.value()) == (record.partition(), record.offset()):
            del missing[record.value()]
consumer.close()
print(json.dumps({
    "acknowledged": len(acknowledged), "lost": len(missing), "failed": len(failures) + unanswered,
    "errors": sorted(set(failures)), "stallMs": round(stall * 1000), "stallEndMs": round(stall_end * 1000),
    "version": libversion()[0],
}))
