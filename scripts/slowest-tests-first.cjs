// Without cached timings, Jest starts with the largest files. The slowest tests are small files, so they would start
// last and leave the other workers idle.
const { default: Sequencer } = require('@jest/test-sequencer')

/** I/O-bound cluster tests alternate with CPU-bound simulations, so that one of each runs at a time. */
const slowest = [
  'replication.sim.test', 'whole-cluster-kill.test', 'raft.sim.test', 'crash-recovery.test',
  'chaos.long.test', 'year.long.test', 'redrive.long.test', 'simulation/simulation.long.test', 'everyday-commands.long.test',
  'queues.long.test', 'placement.long.test',
]

module.exports = class SlowestFirst extends Sequencer {
  sort(tests) {
    const rank = ({ path }) => {
      const at = slowest.findIndex((name) => path.includes(name))
      return at < 0 ? slowest.length : at
    }
    return super.sort(tests).sort((one, other) => rank(one) - rank(other))
  }
}
