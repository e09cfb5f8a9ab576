// `workload.mjs (WORKLOAD BOOTSTRAP APPLICATION STATE_DIR RECORDS)…`: for each job, processes that many records with
// kavka/streams, and writes the results to the topic APPLICATION. Prints the CPU time and the peak memory; see main.ts.
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'

const require = createRequire(new URL('../../../package.json', import.meta.url))
const { JoinWindows, KafkaStreams, Serdes, StreamsBuilder, TimeWindows, WindowedSerdes } = require('kavka/streams')

for (let at = 2; at < process.argv.length; at += 5) await run(process.argv.slice(at, at + 5))

function cpuUs() {
  const { user, system } = process.cpuUsage()
  return user + system
}

async function run([workload, bootstrap, applicationId, stateDir, count]) {
  const records = Number(count)
  const builder = new StreamsBuilder()
  const warmCpuUs = Promise.withResolvers()
  let seen = 0
  let halfCpuUs = 0

  function input(topic) {
    return builder.stream(topic, { key: Serdes.string, value: Serdes.bytes }).peek(() => {
      if (++seen === records / 2) halfCpuUs = cpuUs()
      if (seen === records) warmCpuUs.resolve(cpuUs() - halfCpuUs)
    })
  }

  const topologies = {
    count: () => input('events').groupByKey().count({ store: 'counts' }).toStream().to(applicationId),
    window: () =>
      input('events')
        .groupByKey()
        .windowedBy(TimeWindows.of(60_000, { grace: 0 }))
        .count({ store: 'counts' })
        .toStream()
        .to(applicationId, { key: WindowedSerdes.time(Serdes.string, 60_000) }),
    join: () =>
      input('left')
        .join(input('right'), (_, right) => right, JoinWindows.of(1_000, { grace: 0 }), { name: 'pairs' })
        .to(applicationId, { value: Serdes.bytes }),
  }
  topologies[workload]()

  const streams = new KafkaStreams(builder.build(), { applicationId, brokers: bootstrap.split(','), stateDir })
  await streams.start()
  const warm = await Promise.race([warmCpuUs.promise, streams.stopped])
  await streams.close()
  const peakKibibytes = Number(/VmHWM:\s*(\d+)/.exec(readFileSync('/proc/self/status', 'utf8'))[1])
  console.log(JSON.stringify({ warmCpuUs: warm, cpuUs: cpuUs(), peakKibibytes }))
}
