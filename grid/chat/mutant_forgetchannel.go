//go:build mutant_forgetchannel

package chat

// forgetChannel is a planted bug: a slot does not remember that it has evicted a channel, so the
// channel's numbering starts again. The tests must notice.
const forgetChannel = true
