// Datadog's tracer replaces the exports of three files in src/, which it finds by the paths that they have in kafkajs.
'use strict'

if (require('node:zlib').zstdCompressSync === undefined)
  throw new Error(`Kavka's client needs Node.js 22.15 or newer, except 23.0 to 23.7, but this is ${process.version}`)

const Kafka = require('./src/index.js')

module.exports = { ...require('./client.js'), Kafka }
