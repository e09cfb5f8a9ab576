// Datadog's tracer wraps this function to associate a consumer with its cluster.
'use strict'

module.exports = ({ client }) => client
