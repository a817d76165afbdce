package sessions

import (
	"slices"
	"time"

	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/internal/conns"
)

// reconnectWindow is an upper bound on how long this node takes to notice that another gateway has
// exited, which is about four seconds if the gateway just goes silent. Its players may reconnect to
// this node during that time.
const reconnectWindow = 6 * time.Second

// noticeExits updates the list of gateways that have exited. If the list has changed, it starts a
// scan for players who have already reconnected from those gateways. Their old sessions are then
// released (see Loop.release).
func (l *Loop) noticeExits() {
	if l.server.options.Exited == nil {
		return
	}
	if now := l.server.options.Exited(); !slices.Equal(now, l.exited) {
		l.exited, l.exitNoticed = now, time.Now().UnixMicro()
		l.releases = releaseScan{running: len(now) > 0}
	}
}

// releaseScan is the progress of the scan that noticeExits starts. A player of any slot may have
// come from the gateway that has exited, so it visits all connections.
type releaseScan struct {
	running bool
	row     int // the next row of the connection table
}

// releaseSome continues the scan, until it has sent n commands or visited releaseRows rows.
func (l *Loop) releaseSome(n int) {
	s := &l.releases
	for visited := 0; s.running && n > 0 && visited < releaseRows; visited++ {
		c, inTable := l.Row(s.row)
		s.running = inTable
		s.row++
		if k := sessionOf(c); k != nil && l.missedRelease(k) {
			l.release(k)
			n--
		}
	}
}

// missedRelease reports whether k may have connected after another gateway exited but before this
// node noticed.
func (l *Loop) missedRelease(k *Client) bool {
	if len(l.exited) == 0 || !k.Is(bound) {
		return false
	}
	if k.Opens() {
		return k.opening.resume == nil // a resumed session keeps its match and party memberships
	}
	return k.Session.Opened() > l.exitNoticed-reconnectWindow.Microseconds()
}

// release detaches or ends the player's old sessions on gateways that have exited, so that the new
// one can take their seats. If the command fails, that happens when those gateways are declared
// dead.
func (l *Loop) release(k *Client) {
	if len(l.exited) > 0 && !k.Is(conns.IsServer) {
		_ = l.command(k.Number(), &k.User, session.KindRelease, &session.ReleaseRequest{
			User: k.User, Origin: l.server.options.Origin, Conn: k.Number(),
			Sent: time.Now().UnixMicro(), Exited: l.exited,
			Grace: l.server.options.Grace.Microseconds()})
	}
}
