import { alterConfigs, deleteRecords, describeStreamsGroup } from '@kavka/client'
import { ConfigResourceType } from '@kavka/protocol'
import { TEXT, withApplication } from './scripted-application.ts'
import type { Define } from './scripted-application.ts'

const topic = 'app-r-repartition'
const copy: Define = (builder) => builder.stream('a', TEXT).repartition({ name: 'r' }).to('out', TEXT)

test('an instance stops if unprocessed records of a repartition topic were deleted', () =>
  withApplication({ a: 1 }, async (app) => {
    const first = await app.launch(copy)
    await app.put(topic, 'k', '')
    await app.valuesOf('out', 1)
    await first.close()
    await app.put(topic, 'k', '')
    await deleteRecords(app.admin, [{ topic, partition: 0, beforeOffset: -1 }])
    await expect(app.launch(copy).then(({ stopped }) => stopped)).rejects.toThrow('OFFSET_OUT_OF_RANGE')
  }))

test('a fenced instance recovers if the next owner of its task has purged the repartition topic', () =>
  withApplication({ a: 1 }, async (app) => {
    // The instance must fetch before its next heartbeat.
    await alterConfigs(app.admin, { type: ConfigResourceType.GROUP, name: 'app' }, [
      ['streams.heartbeat.interval.ms', '15000'],
    ])
    const fenced = await app.launch(copy)
    await app.sleep(1_000)
    app.instanceHosts[0]!.process.pause()
    const { memberId } = (await describeStreamsGroup(app.admin, 'app')).members[0]!
    await app.admin.toCoordinator({ type: 'group', key: 'app' }, 'StreamsGroupHeartbeat', {
      groupId: 'app',
      memberId,
      memberEpoch: -1,
    })
    await app.launch(copy)
    await app.sleep(5_000)
    await app.put(topic, 'k', '')
    await app.sleep(2_500)
    app.instanceHosts[0]!.process.resume()
    await Promise.race([fenced.stopped, app.until(() => fenced.counters.recoveries > 0 && fenced.state === 'RUNNING')])
    expect(app.log).toContain('its task may have moved')
  }))
