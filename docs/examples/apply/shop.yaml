# yaml-language-server: $schema=../../reference/apply.schema.json
topics:
  orders:
    partitions: 6
    config:
      retention.ms: 30d
      max.message.bytes: 2MiB
  mails:
    partitions: 3
  orders-2025:
    delete: true

schemas:
  orders-value:
    file: order.avsc
    compatibility: FULL

queues:
  mailers:
    deadLetterTopic: dlq.mails
    config:
      share.delivery.count.limit: 3

users:
  shop:
    password: {env: SHOP_PASSWORD}
    produces: [orders, mails]
    quota:
      producer_byte_rate: 10MiB
  billing:
    consumes: [orders]
    groups: [billing-*]
    acls:
      - {deny: all, topic: "*", host: 10.9.0.0/16}

quotas:
  - {user: <default>, consumer_byte_rate: 50MiB}
