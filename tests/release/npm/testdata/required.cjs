exports.client = require('@meerkat/client');
exports.telemetry = require('@meerkat/client/opentelemetry');
exports.recipes = require('@meerkat/client/recipes');
exports.testing = require('@meerkat/testing');
