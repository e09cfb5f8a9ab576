"""Writes ranges of numbers, each in its own thread. Arguments: bootstrap servers, then one JSON `Write` (records.ts) per range."""
import json
import sys
import time
from concurrent.futures import ThreadPoolExecutor

from confluent_kafka import KafkaException, Producer

GROUP_SIZE = 20


def retrying(call):
    while True:
        try:
            return call()
        except KafkaException as error:
            if not error.args[0].retriable():
                raise


def write(job):
    topic = job["topic"]
    is_old = job["mode"] == "old-format"
    is_transactional = job["mode"] == "transactional"
    producer = Producer({
        "bootstrap.servers": sys.argv[1], "compression.type": job.get("codec", "none"), "enable.idempotence": not is_old,
        "reconnect.backoff.max.ms": 1000, **({"transactional.id": topic} if is_transactional else {}),
    })
    errors = []

    def send(numbers, prefix=""):
        for number in numbers:
            value = None if job.get("hasTombstones") and number % 7 == 0 else f"{prefix}{number}".ljust(job.get("valueBytes", 0))
            producer.produce(
                topic, value, f"key-{number % job.get('keys', 53)}", headers=[] if is_old else [("number", str(number))],
                on_delivery=lambda error, _: error and errors.append(error))
        producer.flush()

    def transact(numbers, prefix, end):
        while True:
            producer.begin_transaction()
            try:
                send(numbers, prefix)
                return retrying(end)
            except KafkaException as error:
                if error.args[0].fatal():
                    raise
                retrying(producer.abort_transaction)

    if is_transactional:
        retrying(producer.init_transactions)
    for first in range(job["from"], job["to"], GROUP_SIZE):
        numbers = range(first, min(first + GROUP_SIZE, job["to"]))
        if is_transactional:
            if first // GROUP_SIZE % 3 == 1:
                transact(numbers, "aborted-", producer.abort_transaction)
            transact(numbers, "", producer.commit_transaction)
        else:
            send(numbers)
            assert not errors, errors
        time.sleep(job.get("pauseMs", 0) / 1000)


with ThreadPoolExecutor(len(sys.argv)) as pool:
    list(pool.map(write, map(json.loads, sys.argv[2:])))
