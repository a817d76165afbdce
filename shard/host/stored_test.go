package host

import (
	"testing"
)

func TestStoredReplicaNamesItsMissingPeriods(t *testing.T) {
	withAgedNode(t, func(n *agedNode) {
		const periods = 100
		n.renameInHistory(periods, 0)
		n.must(n.Group(0).Raft().Snapshot().Error())
		n.must(n.Close())
		n.must(n.disk.RemoveAll(historyDir))

		h, err := Open(n.options)
		n.must(err)
		defer h.Close()
		stored, err := h.OpenStored(0)
		n.must(err)
		defer stored.Close()
		if gaps := stored.Gaps(); len(gaps) != periods {
			t.Errorf("%d of %d periods are named", len(gaps), periods)
		}
	})
}
