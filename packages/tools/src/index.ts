/** Kafka's command-line tools, implemented on Kavka's client and selected by command name. */
export { main } from './main.ts'
export { runTool } from './run-tool.ts'
export { toolNames } from './tool-table.ts'
