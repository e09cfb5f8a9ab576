"""The librdkafka counterpart of Consumers.java."""
import json
import os
import sys
import threading

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaException, TopicPartition

stopped = threading.Event()


def consume(name, bootstrap, mode, topic, limit):
    consumer = Consumer({
        "bootstrap.servers": bootstrap, "group.id": f"librdkafka-{name}", "enable.auto.commit": False, "isolation.level": "read_committed",
        "auto.offset.reset": "earliest" if mode == "subscribe" else "error",
    })
    if mode == "subscribe":
        consumer.subscribe([topic])
    else:
        consumer.assign([TopicPartition(topic, one, OFFSET_BEGINNING) for one in consumer.list_topics(topic).topics[topic].partitions])
    left = int(limit)
    while left > 0 and not stopped.is_set():
        messages = consumer.consume(min(left, 100), 0.3)
        for message in messages:
            if message.error():
                raise KafkaException(message.error())
            report = {"name": name, "key": message.key().decode(), "value": message.value().decode(), "epoch": message.leader_epoch()}
            os.write(1, f"{json.dumps(report)}\n".encode())
        left -= len(messages)
        if messages and mode == "subscribe":
            consumer.commit(asynchronous=False)
    consumer.close()


def fail(failure):
    threading.__excepthook__(failure)
    os._exit(1)


threading.excepthook = fail
for argument in sys.argv[1:]:
    threading.Thread(target=consume, args=argument.split(" "), name=argument).start()
sys.stdin.read()
stopped.set()
