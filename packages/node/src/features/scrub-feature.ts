/** Connects the scrubber to the settings, requests and metrics of a broker. */
import { auditedRequest, CLUSTER } from '@kavka/broker'
import type { ExtensionHandler } from '@kavka/broker'
import { runningOperation } from '@kavka/controller'
import { SCRUB_BYTES_PER_SECOND_MIN } from '@kavka/kernel'
import type { Metrics } from '@kavka/kernel'
import { ApiKey, ErrorCode } from '@kavka/protocol'
import type { Scrubber } from '@kavka/storage'
import type { Feature, FeatureHost } from './feature.ts'

export function scrubFeature({ logs, replicas, scheduler, loggers, config, image }: FeatureHost): Feature {
  const scrubber = logs.createScrubber({
    scheduler,
    logger: loggers.get('kafka.log.LogManager'),
    settings: () => ({
      isEnabled: config().kavkaScrubEnable,
      intervalMs: config().kavkaScrubIntervalMs,
      bytesPerSecond: config().kavkaScrubBytesPerSecond,
    }),
  })
  replicas.useVerifier((replica, operationId) => {
    const bytesPerSecond =
      runningOperation(image())?.throttleBytesPerSecond || config().kavkaRebalanceThrottleBytesPerSecond
    return scrubber.verify(replica, { operationId, bytesPerSecond }) === 'intact'
  })
  return {
    handlers: [scrubLogsHandler(scrubber), verifyReplicasHandler(scrubber)],
    // The first image brings the dynamic settings. The log manager stops the scrubber.
    publish: () => scrubber.start(),
    registerMetrics: (metrics) => registerScrubMetrics(metrics, scrubber),
  }
}

export const scrubLogsHandler = (scrubber: Scrubber): ExtensionHandler<'ScrubLogs'> => ({
  apiKey: ApiKey.ScrubLogs,
  versions: [0, 0],
  access: {
    needs: ({ start, skipUnreadable }) => [
      [start || skipUnreadable !== '' ? 'Alter Cluster' : 'Describe Cluster', CLUSTER],
    ],
    refused: (errorCode) => ({ errorCode }),
  },
  handle({ start, bytesPerSecond, skipUnreadable }, context, { audit, nodeId }) {
    if (bytesPerSecond !== -1 && bytesPerSecond < SCRUB_BYTES_PER_SECOND_MIN) {
      const errorMessage = `The scrub throttle must be at least ${SCRUB_BYTES_PER_SECOND_MIN} bytes per second, but is ${bytesPerSecond}`
      return { kind: 'response', body: { errorCode: ErrorCode.INVALID_REQUEST, errorMessage } }
    }
    if (start) {
      scrubber.scrubNow(bytesPerSecond === -1 ? null : bytesPerSecond)
      audit.changed(auditedRequest(context), [`scrub of broker ${nodeId} started`])
    }
    const isSkipping = skipUnreadable !== '' && scrubber.skipUnreadable(skipUnreadable)
    if (isSkipping)
      audit.changed(auditedRequest(context), [`unreadable records of ${skipUnreadable} on broker ${nodeId} given up`])
    const directories = scrubber.statuses.map(({ path, state, ageMs, hasFullPass, isRequested, pass }) => ({
      path,
      state,
      lastPassAgeMs: hasFullPass ? ageMs : -1,
      isRequested,
      ...pass,
    }))
    return { kind: 'response', body: { directories, isSkipping } }
  },
})

const verifyReplicasHandler = (scrubber: Scrubber): ExtensionHandler<'VerifyReplicas'> => ({
  apiKey: ApiKey.VerifyReplicas,
  versions: [0, 0],
  handle: ({ replicas, ...request }) => ({
    kind: 'response',
    body: { verdicts: replicas.map((replica) => scrubber.verify(replica, request)) },
  }),
})

function registerScrubMetrics(metrics: Metrics, scrubber: Scrubber): void {
  metrics.gauge({
    name: 'kavka_log_scrub_age_seconds',
    help: 'Time since the end of the last full scrub pass of a log directory, or since scrubbing began there.',
    labels: ['directory'],
    collect: () =>
      scrubber.statuses
        .filter(({ state }) => state === 'idle' || state === 'running')
        .map(({ ageMs, path }) => [Math.floor(ageMs / 1_000), path]),
  })
  metrics.observedCounter({
    name: 'kavka_log_scrub_bytes_total',
    help: 'Bytes that scrub passes have read.',
    labels: ['directory'],
    collect: () => scrubber.statuses.map(({ readBytesTotal, path }) => [readBytesTotal, path]),
  })
  metrics.observedCounter({
    name: 'kavka_log_scrub_corrupt_segments_total',
    help: 'Corrupt, unreadable or missing segments that scrub passes have found.',
    labels: ['directory'],
    collect: () => scrubber.statuses.map(({ corruptSegmentsTotal, path }) => [corruptSegmentsTotal, path]),
  })
}
