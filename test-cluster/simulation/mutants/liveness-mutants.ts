/** Mutants of silent host detection. */
import type { Mutant } from './mutant.ts'

const LIVENESS = 'packages/controller/src/liveness'
const cluster = { nodeCount: 3, voterCount: 3, changesVoters: false, sessionTimeoutMs: 9_000, replicaLagMsMax: 10_000 }

export const livenessMutants: readonly Mutant[] = [
  {
    name: 'a broker that can be fenced early keeps the long lease',
    seed: 27,
    takes: 'silent-host',
    amid: cluster,
    proves: 'C10 FencedHoldsNoLease',
    file: `${LIVENESS}/voter-lease.ts`,
    find: '(heartbeatSentMs >= this.#regainedMs && this.#isRunning())',
    replace: 'heartbeatSentMs > -Infinity',
  },
  {
    name: 'an expired voter lease holds again without a heartbeat',
    seed: 24,
    takes: 'silent-host',
    amid: { ...cluster, faultKinds: ['silent-host'], faultEveryMs: 2_000, faultyMs: 30_000 },
    proves: 'C10 FencedHoldsNoLease',
    file: `${LIVENESS}/voter-lease.ts`,
    find: 'this.#regainedMs = nowMs',
    replace: 'this.#regainedMs = Math.min(this.#regainedMs, nowMs)',
  },
  {
    name: 'a stalled broker counts as silent although its host answers',
    seed: 24,
    takes: 'silent-host',
    amid: { ...cluster, faultKinds: ['pause'] },
    proves: 'C9 OnlySilentFencedEarly',
    file: `${LIVENESS}/silence-watch.ts`,
    find: "state !== 'silent' && !isFirewall",
    replace: "state === 'inconclusive' && !isFirewall",
  },
  {
    name: 'a voter that has lost the quorum leader waits for the fetch timeout',
    seed: 75,
    takes: 'silent-host',
    amid: { ...cluster, faultKinds: ['silent-host'] },
    proves: 'L4 SilentHostIsFenced',
    file: `${LIVENESS}/silent-host-detector.ts`,
    find: 'if (this.#voters.has(id)) quorum.peerUnreachable(id)',
    replace: 'if (id < 0) quorum.peerUnreachable(id)',
  },
]
