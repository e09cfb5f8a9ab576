# Everything that `provision` has created with the commands of the previous release, and one new topic.
topics:
  shop-orders: &expiring
    partitions: 6
    config:
      retention.ms: 10m
      segment.ms: 1m
  shop-payments: *expiring
  shop-balances: *expiring
  shop-prices:
    partitions: 6
    config:
      cleanup.policy: compact
      segment.ms: 1m
      delete.retention.ms: 2m
  shop-returns:
    partitions: 6

queues:
  shop-workers:
    config:
      share.auto.offset.reset: earliest

users:
  java: &application
    password: { file: password }
    acls:
      - { allow: all, topic: shop-* }
      - { allow: all, group: shop-* }
      - { allow: all, transactionalId: shop-* }
  librdkafka: *application
  kavka: *application
