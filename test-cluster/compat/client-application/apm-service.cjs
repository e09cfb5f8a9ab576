// `apm-service.cjs datadog|elastic BOOTSTRAP TOPIC`: sends and consumes one record under a vendor's tracer, which
// reports to a mock server in this process. Prints what was traced as JSON.
'use strict'
const { once } = require('node:events')
const { createServer } = require('node:http')
const { buffer } = require('node:stream/consumers')
const { setTimeout: sleep } = require('node:timers/promises')
const { gunzipSync } = require('node:zlib')

const [vendor, bootstrap, topic] = process.argv.slice(2)

const tracers = {
  datadog(url) {
    for (const name of ['INSTRUMENTATION_TELEMETRY', 'REMOTE_CONFIGURATION', 'CRASHTRACKING', 'FEATURE_FLAGS'])
      process.env[`DD_${name}_ENABLED`] = 'false'
    const tracer = require('dd-trace').init({ url, flushInterval: 100, startupLogs: false })
    return {
      spans: ['kafka.produce', 'kafka.consume'],
      trace: (work) => tracer.trace('order', work),
      traceId: () => tracer.scope().active()?.context().toTraceId(),
    }
  },
  elastic(serverUrl) {
    const quiet = { cloudProvider: 'none', centralConfig: false, metricsInterval: '0s', logLevel: 'off' }
    const agent = require('elastic-apm-node').start({ serverUrl, serviceName: 'shop', apiRequestTime: '1s', ...quiet })
    return {
      spans: [`Kafka SEND to ${topic}`, `Kafka RECEIVE from ${topic}`],
      trace(work) {
        const transaction = agent.startTransaction('order')
        return work().finally(() => transaction.end())
      },
      traceId: () => agent.currentTraceIds['trace.id'],
    }
  },
}

let reported = ''
const server = createServer(async (request, response) => {
  const body = await buffer(request)
  reported += (request.headers['content-encoding'] === 'gzip' ? gunzipSync(body) : body).toString('latin1')
  response.writeHead(request.url.startsWith('/intake') ? 202 : 200).end('{"version":"8.15.0"}')
})

async function main() {
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { spans, trace, traceId } = tracers[vendor](`http://127.0.0.1:${server.address().port}`)
  const { Kafka, logLevel } = require('kafkajs')
  const kafka = new Kafka({ brokers: bootstrap.split(','), logLevel: logLevel.NOTHING })
  const [producer, consumer, admin] = [kafka.producer(), kafka.consumer({ groupId: topic }), kafka.admin()]
  await Promise.all([producer.connect(), consumer.connect(), admin.connect()])
  const sentIn = await trace(() => producer.send({ topic, messages: [{ value: '3 pears' }] }).then(traceId))
  await consumer.subscribe({ topic, fromBeginning: true })
  const handledIn = await new Promise((resolve) => consumer.run({ eachMessage: async () => resolve(traceId()) }))
  const missingSpans = () => spans.filter((name) => !reported.includes(name))
  for (const deadline = Date.now() + 15_000; missingSpans().length > 0 && Date.now() < deadline; ) await sleep(50)
  const clusterIdTags = reported.split((await admin.describeCluster()).clusterId).length - 1
  const isOneTrace = sentIn !== undefined && sentIn === handledIn
  console.log(JSON.stringify({ missingSpans: missingSpans(), isOneTrace, clusterIdTags }))
  process.exit()
}

void main()
