'use strict'
const { Kafka: BaseKafka } = require('../client.js')
const announceConsumer = require('./consumer/index.js')
const announceProducer = require('./producer/index.js')

const CLUSTER_ID = Symbol.for('kavka.clusterId')

/** Datadog's tracer reads the cluster ID from this internal structure of kafkajs. */
const withCluster = (client) => ({
  client,
  cluster: {
    get brokerPool() {
      return { metadata: { clusterId: client[CLUSTER_ID]() ?? undefined } }
    },
  },
})

module.exports = class Kafka extends BaseKafka {
  producer(config) {
    return announceProducer(withCluster(super.producer(config)))
  }

  consumer(config) {
    return announceConsumer(withCluster(super.consumer(config)))
  }
}
