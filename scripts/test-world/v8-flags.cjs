/**
 * V8 tuning for the workers of Jest and of the cluster simulation. It saves about a third of the CPU time of a simulated
 * scenario. The nodes that tests start as processes keep V8's defaults.
 */
module.exports = [
  // Simulated disks are large garbage, which a large heap collects once for many runs.
  '--min-semi-space-size=32',
  '--max-semi-space-size=64',
  '--initial-old-space-size=400',
  '--external-memory-accounted-in-global-limit',
  // By default, a heap of this size would grow to four times its live objects.
  '--heap-growing-percent=100',
  '--no-flush-bytecode',
  // Object lifetimes differ between runs.
  '--no-allocation-site-pretenuring',
  // The work is spread over thousands of functions, so functions are optimized early and with little inlining.
  '--invocation-count-for-maglev=150',
  '--max-inlined-bytecode-size-cumulative=400',
]
