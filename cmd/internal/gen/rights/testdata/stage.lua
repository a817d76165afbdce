-- A defined match that admits spectators.
local throng = require("throng")
return throng.serve(throng.define_match({max_spectators = 100, state = function() return {} end}))
