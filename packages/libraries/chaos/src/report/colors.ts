/** Nodes are blue or green. Faults are purple, orange or brown. Red is reserved for outages and failures. */

const NODE_COLORS = ['#3b6fb6', '#4f9d69', '#62c0d4', '#1d3a66', '#a3c96a', '#1f6b66', '#9db4e0']
const NO_LEADER_COLOR = '#222'

/** The faults that users see together have chosen colors, so that they are easy to tell apart. */
const FAULT_COLORS: Readonly<Record<string, string>> = {
  kill: 'hsl(320, 65%, 42%)',
  'kill-all': 'hsl(300, 60%, 22%)',
  pause: 'hsl(30, 90%, 42%)',
  restart: 'hsl(272, 50%, 52%)',
  'rolling-restart': 'hsl(25, 45%, 30%)',
  observed: 'hsl(48, 85%, 32%)',
}
const FAULT_HUES = [272, 288, 304, 320, 22, 34, 46]

export function nodeColor(nodeId: number): string {
  return nodeId < 0 ? NO_LEADER_COLOR : NODE_COLORS.at((nodeId - 1) % NODE_COLORS.length)!
}

/** Depends only on the name, so a fault has the same color in every run. */
export function faultColor(name: string): string {
  const hash = Buffer.from(name).reduce((sum, byte) => (sum * 31 + byte) >>> 0, 0)
  const hue = FAULT_HUES[hash % FAULT_HUES.length]!
  return FAULT_COLORS[name] ?? `hsl(${hue}, ${40 + 20 * (hash % 3)}%, ${26 + 6 * (hash % 5)}%)`
}
