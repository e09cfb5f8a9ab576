// Datadog's tracer replaces the exports of three files in src/, which it finds by the paths that they have in kafkajs.
'use strict'

if (parseInt(process.versions.node, 10) < 26)
  throw new Error(`Kavka's client needs Node.js 26 or newer, but this is ${process.versions.node}. Upgrade Node.js.`)

const Kafka = require('./src/index.js')

module.exports = { ...require('./client.js'), Kafka }
