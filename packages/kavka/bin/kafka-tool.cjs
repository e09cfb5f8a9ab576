// Entry point of the `kafka-*` tools. The name of the main script selects the tool. Use only old syntax here: see
// node-version.cjs.
'use strict'
require('./node-version.cjs').exitIfTooOld()

var launch = require('./launch.cjs')
var server = {
  command: require.resolve('./kavka.cjs'),
  run: function (args) {
    return launch.launchKavka('server', process.argv.slice(0, 2).concat('server', args)).then(function () {
      return Number(process.exitCode || 0)
    })
  }
}
void launch.launchTool(require('path').basename(require.main.filename, '.cjs'), process.argv.slice(2), server)
