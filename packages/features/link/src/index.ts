export type { LinkPorts } from './link-ports.ts'
export { Links } from './links.ts'
