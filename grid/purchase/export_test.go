package purchase

import "github.com/thronggrid/throng/grid/record"

// Outdated exposes check to the tests.
func (n *Notification) Outdated(v record.Reader, now int64) (bool, error) {
	_, outdated, err := n.check(v, now)
	return outdated, err
}
