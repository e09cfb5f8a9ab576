import type { Command } from 'commander'
import type { KafkaClient } from '@kavka/client'
import { isLogDirectoryIn, processDirectoryName, withoutTrailingSlash } from '@kavka/kernel'
import { ConfigResourceType, placementIntent } from '@kavka/protocol'
import { otherProcesses } from '../../processes/host-brokers.ts'
import { throwIfAnyFailed } from '../../session/failures.ts'
import { runAndPrint } from '../../session/session.ts'
import { operationCommand, runOperation } from '../placement/operation-command.ts'
import type { OperationOptions } from '../placement/operation-command.ts'
import { brokerId } from './broker-id.ts'

export function addDrainDiskCommand(broker: Command): void {
  operationCommand(
    broker,
    'drain-disk <broker-id> <log-dir>',
    "cordon a log directory and move its replicas to the broker's other directories, or to other brokers",
  ).action((text: string, logDir: string, options: OperationOptions) => {
    const [id, path] = [brokerId(text), withoutTrailingSlash(logDir)]
    return runAndPrint(options, async (client) => {
      // The further processes of the host keep their replicas in subdirectories, so they are on the same disk.
      const further = path.endsWith(processDirectoryName(id)) ? [] : await otherProcesses(client, [id])
      const brokers = [id, ...further.filter((other) => other > id)]
      const drained = `${path} on broker ${brokers.join(', ')} has no replicas`
      return runOperation(client, options, {
        intent: placementIntent({ type: 'drain', brokers }),
        cordon: path,
        prepare: async () => {
          for (const broker of brokers) await cordon(client, broker, path)
        },
        unchangedText: `${drained}.`,
        completedText: `${drained} and stays in cordoned.log.dirs.`,
      })
    })
  })
}

/** Keeps the directories that are already cordoned, also by the broker's properties file. */
async function cordon(client: KafkaClient, id: number, path: string): Promise<void> {
  const { results } = await client.toBroker(id, 'DescribeLogDirs', { topics: [] })
  const cordoned = results.filter(({ isCordoned }) => isCordoned).map(({ logDir }) => logDir)
  const own = results.find(({ logDir }) => isLogDirectoryIn(path, id, logDir))
  if (own === undefined || own.isCordoned) return
  const configs = [{ name: 'cordoned.log.dirs', configOperation: 0, value: [...cordoned, own.logDir].join(',') }]
  const { responses } = await client.toBroker(id, 'IncrementalAlterConfigs', {
    resources: [{ resourceType: ConfigResourceType.BROKER, resourceName: String(id), configs }],
  })
  throwIfAnyFailed(
    responses.map((one) => ({ ...one, about: `broker ${id}` })),
    'changed',
  )
}
