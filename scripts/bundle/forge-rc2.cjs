require('node-forge/lib/rc2.js')

module.exports = require('node-forge/lib/forge.js')
