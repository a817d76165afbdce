package client

import (
	"github.com/thronggrid/throng/netio/wire"
)

// checkRollback reports whether the server was rolled back since the previous connection, according
// to handshake reply w. A server does not always know that it was rolled back, so checkRollback
// also makes each joined chat room check its own messages. The caller holds mu.
func (c *Client) checkRollback(w *wire.Welcome) (setBack bool) {
	setBack = c.mu.stats.Connects > 1 && w.SetBackAt != 0 && w.SetBackAt != c.mu.setBackAt
	if w.SetBackAt != 0 { // another node may not know of the rollback
		c.mu.setBackAt = w.SetBackAt
	}
	for _, s := range c.mu.streams {
		if s.follow != nil && s.follow.reader != nil {
			s.follow.reader.Connected(c.mu.setBackAt)
			s.signal()
		}
	}
	if !setBack {
		return false
	}
	c.mu.stats.SetBack++
	for _, key := range w.Streams {
		if c.mu.streams[key] == nil { // the rollback restored a stream that the client had left
			c.leaveLater(key, nil)
		}
	}
	return true
}
