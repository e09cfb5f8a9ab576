<?php
// Turns orders into invoices with php-rdkafka. The argument selects a variant; see ../known-workers.ts.
$variant = $argv[1];

function settings(array $values): RdKafka\Conf {
    $conf = new RdKafka\Conf();
    $conf->set('bootstrap.servers', getenv('KAFKA_BOOTSTRAP_SERVERS'));
    foreach ($values as $name => $value) $conf->set($name, $value);
    return $conf;
}

$conf = settings($variant === 'acks-0' ? ['acks' => '0'] : ['enable.idempotence' => 'true']);
$conf->setDrMsgCb(function ($producer, $record) {
    if ($record->err) throw new RuntimeException(rd_kafka_err2str($record->err));
});
$producer = new RdKafka\Producer($conf);
$invoices = $producer->newTopic('invoices');
$consumer = new RdKafka\KafkaConsumer(
    settings(['group.id' => 'billing', 'auto.offset.reset' => 'earliest', 'enable.auto.commit' => 'false'])
);
$consumer->subscribe(['orders']);
while (true) {
    $record = $consumer->consume(1000);
    if ($record->err === RD_KAFKA_RESP_ERR__TIMED_OUT) continue;
    if ($record->err) throw new RuntimeException($record->errstr());
    $order = json_decode($record->payload, flags: $variant === 'no-validation' ? JSON_THROW_ON_ERROR : 0);
    if ($order !== null) {
        $invoices->produce(RD_KAFKA_PARTITION_UA, 0, json_encode(['order' => $order->id]), $order->id);
        if ($variant === 'no-flush') $producer->poll(0);
        elseif ($error = $producer->flush(60000)) throw new RuntimeException(rd_kafka_err2str($error));
    }
    $consumer->commitAsync($record);
}
