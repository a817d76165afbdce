package mesh

import (
	"slices"
	"testing"
	"testing/synctest"

	"github.com/thronggrid/throng/shard/peer"
)

var oldSecret, nextSecret = options(1).Secret, []byte("the secret that replaces it")

// connectedPair returns two nodes that have connected with the given secrets, on both of their links.
func connectedPair(t *testing.T, n *memory, first, extra []byte) (m [2]*Mesh, s [2]*seen) {
	for i := range m {
		o := memoryOptions(n, uint32(i+1))
		o.Secret, o.ExtraSecret = first, extra
		m[i], s[i] = start(t, o)
	}
	join(m[:]...)
	s[0].want(t, 2, 1, peer.Up)
	s[1].want(t, 1, 1, peer.Up)
	if got := call(m[0], 2, peer.Snapshot, "x"); got.err != nil {
		t.Fatal(got.err)
	}
	synctest.Wait()
	return m, s
}

func setSecrets(t *testing.T, m *Mesh, first, extra []byte) {
	if err := m.SetCredentials(first, extra, nil); err != nil {
		t.Fatal(err)
	}
	synctest.Wait()
}

// The connections may date from any step of the rotation.
func TestRotationKeepsConnections(t *testing.T) {
	steps := [][2][]byte{{oldSecret, nil}, {oldSecret, nextSecret}, {nextSecret, oldSecret}, {nextSecret, nil}}
	for from, secrets := range steps {
		bubble(t, func(t *testing.T, n *memory) {
			m, s := connectedPair(t, n, secrets[0], secrets[1])
			for _, step := range steps[from+1:] {
				setSecrets(t, m[0], step[0], step[1])
				setSecrets(t, m[1], step[0], step[1])
			}
			if events := slices.Concat(s[0].take(), s[1].take()); len(events) > 0 {
				t.Errorf("from step %d: %+v", from, events)
			}
			if m[0].node(2).links[forBulk].senders.Load() == nil {
				t.Errorf("from step %d: the connection for snapshots was closed", from)
			}
		})
	}
}

func TestRemovedSecretClosesConnections(t *testing.T) {
	for rotating := range 2 {
		for _, reflects := range []bool{false, true} {
			bubble(t, func(t *testing.T, n *memory) {
				m, _ := connectedPair(t, n, oldSecret, nil)
				node, outdated := m[rotating], m[1-rotating]
				setSecrets(t, node, nextSecret, oldSecret)
				if reflects { // a node's own proofs must not count as the peer's
					for _, l := range outdated.node(node.o.Number).links {
						c := l.senders.Load()
						c.control(head{frameType: frameSecrets}, c.mu.proofs)
					}
					synctest.Wait()
				}
				setSecrets(t, node, nextSecret, nil)
				for _, channel := range []peer.Channel{peer.Members, peer.Snapshot} {
					if got := call(outdated, node.o.Number, channel, "x"); got.err == nil {
						t.Errorf("a call on channel %d is answered with the removed secret", channel)
					}
				}
			})
		}
	}
}
