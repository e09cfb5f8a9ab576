// Datadog's tracer wraps this function to associate a producer with its cluster.
'use strict'

module.exports = ({ client }) => client
