"""Prints every record of some topics as a JSON `DumpedRecord` (records.ts). Arguments: bootstrap servers, isolation level, topics."""
import json
import sys
import time

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaError, KafkaException, TopicPartition

bootstrap, isolation, *topics = sys.argv[1:]
consumer = Consumer({
    "bootstrap.servers": bootstrap, "group.id": "dump", "enable.auto.commit": False, "isolation.level": isolation,
    "enable.partition.eof": True, "check.crcs": True, "fetch.wait.max.ms": 50,
})
known = consumer.list_topics(timeout=30).topics
unread = {(topic, partition) for topic in topics for partition in known[topic].partitions}
consumer.assign([TopicPartition(topic, partition, OFFSET_BEGINNING) for topic, partition in unread])
deadline = time.monotonic() + 60
while unread:
    assert time.monotonic() < deadline, f"Did not reach the end of {unread}"
    message = consumer.poll(1)
    if message is None:
        continue
    if not message.error():
        timestamp_type, timestamp = message.timestamp()
        print(json.dumps({
            "topic": message.topic(), "partition": message.partition(), "offset": message.offset(), "key": message.key(),
            # librdkafka reports a missing timestamp as 0 in format v0, and as -1 in later formats.
            "value": message.value(), "headers": message.headers(), "timestamp": [timestamp_type, timestamp] if timestamp > 0 else None,
        }, default=lambda data: data.decode("latin-1")))
    elif message.error().code() == KafkaError._PARTITION_EOF:
        unread.discard((message.topic(), message.partition()))
    else:
        raise KafkaException(message.error())
consumer.close()
