/** Returns the CPU time of this thread, which other processes on the host do not inflate. */
export function threadCpuMs(): number {
  const { user, system } = process.threadCpuUsage()
  return (user + system) / 1_000
}
